// Command kubectl-server runs kubectl's own commands for HTTP requests on a Unix socket.
// Tests call kubectl thousands of times, and a new process spends most of its CPU on starting.
//
//	kubectl-server SOCKET KUBECONFIG CACHE_FOLDER
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/kubectl/pkg/cmd/apply"
	"k8s.io/kubectl/pkg/cmd/create"
	"k8s.io/kubectl/pkg/cmd/delete"
	"k8s.io/kubectl/pkg/cmd/exec"
	"k8s.io/kubectl/pkg/cmd/get"
	"k8s.io/kubectl/pkg/cmd/logs"
	"k8s.io/kubectl/pkg/cmd/patch"
	"k8s.io/kubectl/pkg/cmd/rollout"
	"k8s.io/kubectl/pkg/cmd/util"
	"k8s.io/kubectl/pkg/cmd/wait"
)

type call struct {
	Args  []string `json:"args"`
	Input string   `json:"input"`
}

type result struct {
	Code   int    `json:"code"`
	Stdout string `json:"stdout"`
	Stderr string `json:"stderr"`
}

// exit is the panic of a command that would end kubectl's process.
type exit struct {
	message string
	code    int
}

// output collects what a command's goroutines write.
type output struct {
	lock sync.Mutex
	text strings.Builder
}

func (o *output) Write(data []byte) (int, error) {
	o.lock.Lock()
	defer o.lock.Unlock()
	return o.text.Write(data)
}

func (o *output) String() string {
	o.lock.Lock()
	defer o.lock.Unlock()
	return o.text.String()
}

func main() {
	socket, kubeconfig, cache := os.Args[1], os.Args[2], os.Args[3]
	util.BehaviorOnFatal(func(message string, code int) { panic(exit{message, code}) })
	// An earlier server may have left its socket.
	_ = os.Remove(socket)
	listener, err := net.Listen("unix", socket)
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.Serve(listener, http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		var asked call
		if err := json.NewDecoder(request.Body).Decode(&asked); err != nil {
			http.Error(response, err.Error(), http.StatusBadRequest)
			return
		}
		_ = json.NewEncoder(response).Encode(run(asked, kubeconfig, cache))
	})))
}

func run(asked call, kubeconfig, cache string) (ended result) {
	var stdout, stderr output
	defer func() {
		switch why := recover().(type) {
		case nil:
		case exit:
			if why.message != "" {
				fmt.Fprintln(&stderr, strings.TrimSuffix(why.message, "\n"))
			}
			ended.Code = why.code
		default:
			panic(why)
		}
		ended.Stdout, ended.Stderr = stdout.String(), stderr.String()
	}()
	// kubectl reads the file "-" from the standard input of its process, so each call gets a real file instead.
	for at, arg := range asked.Args {
		if arg == "--filename=-" {
			file, err := os.CreateTemp("", "STDIN")
			util.CheckErr(err)
			defer os.Remove(file.Name())
			_, err = file.WriteString(asked.Input)
			util.CheckErr(err)
			util.CheckErr(file.Close())
			asked.Args[at] = "--filename=" + file.Name()
		}
	}
	streams := genericiooptions.IOStreams{In: strings.NewReader(asked.Input), Out: &stdout, ErrOut: &stderr}
	command := kubectl(streams, kubeconfig, cache)
	command.SetArgs(asked.Args)
	util.CheckErr(command.Execute())
	return ended
}

// kubectl has the commands that kubectl.ts sends here. They keep their options, so each call needs new ones.
func kubectl(streams genericiooptions.IOStreams, kubeconfig, cache string) *cobra.Command {
	root := &cobra.Command{Use: "kubectl", SilenceErrors: true, SilenceUsage: true}
	flags := genericclioptions.NewConfigFlags(true).WithDiscoveryBurst(300).WithDiscoveryQPS(50).WithWarningPrinter(streams)
	flags.KubeConfig, flags.CacheDir = &kubeconfig, &cache
	flags.AddFlags(root.PersistentFlags())
	factory := util.NewFactory(util.NewMatchVersionFlags(flags))
	root.AddCommand(
		apply.NewCmdApply("kubectl", factory, streams),
		create.NewCmdCreate(factory, streams),
		delete.NewCmdDelete(factory, streams),
		exec.NewCmdExec(factory, streams),
		get.NewCmdGet("kubectl", factory, streams),
		logs.NewCmdLogs(factory, streams),
		patch.NewCmdPatch(factory, streams),
		rollout.NewCmdRollout("kubectl", factory, streams),
		wait.NewCmdWait(factory, streams),
	)
	return root
}
