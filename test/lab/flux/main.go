// Command flux does what Flux's kustomize-controller does with rendered manifests, by the same libraries.
//
//	flux sync CHECKS NEW OLD   applies the objects of NEW, prunes those that only OLD has, and waits until all are healthy
//	flux health CHECKS FILE    prints the health of each object of FILE, as it is in the cluster
//
// CHECKS is a Kustomization, or a patch of one, with healthCheckExprs.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"slices"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/cli-utils/pkg/kstatus/polling/clusterreader"
	"github.com/fluxcd/cli-utils/pkg/kstatus/polling/engine"
	"github.com/fluxcd/cli-utils/pkg/object"
	"github.com/fluxcd/pkg/apis/kustomize"
	"github.com/fluxcd/pkg/runtime/cel"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/normalize"
	"github.com/fluxcd/pkg/ssa/utils"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
	"sigs.k8s.io/yaml"
)

const group = "kustomize.toolkit.fluxcd.io"

func main() {
	log.SetFlags(0)
	if len(os.Args) < 4 {
		log.Fatal("usage: flux sync CHECKS NEW OLD, or flux health CHECKS FILE")
	}
	ctx := context.Background()
	cluster := must(client.New(must(config.GetConfig()), client.Options{}))
	health := must(cel.NewStatusReader(readChecks(os.Args[2])))(cluster.RESTMapper())
	objects := readObjects(os.Args[3])
	if os.Args[1] == "health" {
		for _, id := range object.UnstructuredSetToObjMetadataSet(objects) {
			result := must(health.ReadStatus(ctx, &clusterreader.DirectClusterReader{Reader: cluster}, id))
			fmt.Println(utils.FmtObjMetadata(id), result.Status)
		}
		return
	}
	poller := polling.NewStatusPoller(cluster, cluster.RESTMapper(), polling.Options{
		CustomStatusReaders:  []engine.StatusReader{health},
		ClusterReaderFactory: engine.ClusterReaderFactoryFunc(clusterreader.NewDirectClusterReader),
	})
	manager := ssa.NewResourceManager(cluster, poller, ssa.Owner{Field: "kustomize-controller", Group: group})
	check(normalize.UnstructuredList(objects))
	applied := must(manager.ApplyAllStaged(ctx, objects, ssa.DefaultApplyOptions())).ToObjMetadataSet()
	stale := slices.DeleteFunc(readObjects(os.Args[4]), func(each *unstructured.Unstructured) bool {
		return applied.Contains(object.UnstructuredToObjMetadata(each))
	})
	pruning := ssa.DefaultDeleteOptions()
	pruning.Exclusions = map[string]string{group + "/prune": "disabled"}
	must(manager.DeleteAll(ctx, stale, pruning))
	if len(applied) > 0 {
		check(manager.WaitForSet(applied, ssa.WaitOptions{Interval: time.Second, Timeout: 3 * time.Minute}))
	}
}

func readChecks(file string) []kustomize.CustomHealthCheck {
	var kustomization struct {
		Spec struct {
			HealthCheckExprs []kustomize.CustomHealthCheck `json:"healthCheckExprs"`
		} `json:"spec"`
	}
	check(yaml.Unmarshal(must(os.ReadFile(file)), &kustomization))
	return kustomization.Spec.HealthCheckExprs
}

func readObjects(file string) []*unstructured.Unstructured {
	reader := must(os.Open(file))
	defer reader.Close()
	return must(utils.ReadObjects(reader))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
