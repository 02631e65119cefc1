// cert-manager's controllers for Gateways, ListenerSets and ACME, and its HTTP-01 solver. Its own commands are modules that only
// build inside its repository, so this starts the same packages, by the settings for the Gateway API in `--config`.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"os"
	"time"

	config "github.com/cert-manager/cert-manager/pkg/apis/config/controller/v1alpha1"
	"github.com/cert-manager/cert-manager/pkg/controller"
	_ "github.com/cert-manager/cert-manager/pkg/controller/acmechallenges"
	_ "github.com/cert-manager/cert-manager/pkg/controller/acmeorders"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificate-shim/gateways"
	listenerset "github.com/cert-manager/cert-manager/pkg/controller/certificate-shim/listenerset"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/acme"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/approver"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/ca"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/selfsigned"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/issuing"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/keymanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/readiness"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/requestmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/trigger"
	_ "github.com/cert-manager/cert-manager/pkg/controller/clusterissuers"
	_ "github.com/cert-manager/cert-manager/pkg/controller/issuers"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/acme"
	"github.com/cert-manager/cert-manager/pkg/issuer/acme/http/solver"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/ca"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/selfsigned"
	"github.com/cert-manager/cert-manager/pkg/logs"
	"github.com/cert-manager/cert-manager/pkg/util/feature"
)

func main() {
	var options controller.ContextOptions
	var challenge solver.HTTP01Solver
	flag.StringVar(&options.Kubeconfig, "kubeconfig", "", "")
	flag.StringVar(&options.HTTP01SolverImage, "acme-http01-solver-image", "", "an image of this program")
	nameserver := flag.String("acme-http01-solver-nameservers", "", "")
	configFile := flag.String("config", "", "a ControllerConfiguration in JSON")
	// The controller starts the solver's pod with these.
	flag.IntVar(&challenge.ListenPort, "listen-port", 0, "")
	flag.StringVar(&challenge.Domain, "domain", "", "")
	flag.StringVar(&challenge.Token, "token", "", "")
	flag.StringVar(&challenge.Key, "key", "", "")
	flag.Parse()
	if challenge.ListenPort != 0 {
		log.Fatal(challenge.Listen(logs.Log))
	}

	var settings config.ControllerConfiguration
	decoder := json.NewDecoder(must(os.Open(*configFile)))
	decoder.DisallowUnknownFields()
	must(0, decoder.Decode(&settings))
	must(0, feature.DefaultMutableFeatureGate.SetFromMap(settings.FeatureGates))
	options.EnableGatewayAPI = isOn(settings.GatewayAPIConfig.Enabled)
	options.EnableGatewayAPIListenerSet = isOn(settings.GatewayAPIConfig.EnableListenerSet)
	hasListenerSets := options.EnableGatewayAPIListenerSet && feature.DefaultFeatureGate.Enabled("ListenerSets")
	options.ClusterResourceNamespace = "kube-system"
	options.HTTP01SolverNameservers = []string{*nameserver}
	options.DNS01CheckRetryPeriod = time.Second
	options.MaxConcurrentChallenges = 60
	options.DefaultIssuerKind, options.DefaultIssuerGroup = "Issuer", "cert-manager.io"
	options.CertificateRequestMinimumBackoffDuration = time.Hour
	options.CertificateRequestMaximumBackoffDuration = 32 * time.Hour
	ctx := context.Background()
	factory := must(controller.NewContextFactory(ctx, options))
	for name, create := range controller.Known() {
		if name == listenerset.ControllerName && !hasListenerSets {
			continue
		}
		created := must(create(factory))
		go func() { log.Fatal(created.Run(2, ctx)) }()
	}
	shared := must(factory.Build())
	shared.SharedInformerFactory.Start(ctx.Done())
	shared.KubeSharedInformerFactory.Start(ctx.Done())
	shared.HTTP01ResourceMetadataInformersFactory.Start(ctx.Done())
	shared.GWShared.Start(ctx.Done())
	select {}
}

func isOn(setting *bool) bool { return setting != nil && *setting }

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
