// The load generator and the backend of the traffic benchmark.
//
//	load send < job.json    sends requests and prints a result for each target
//	load serve ADDRESS      answers them
//
// A virtual machine's speed varies by more than the few percent that we want to see. So the client alternates between
// two Envoys in short turns over open connections, and the result is the median of the ratios. wrk2, h2load, Fortio and
// Nighthawk measure one target in a run, so each turn would need new connections. Latency counts from when a request
// was due, so that a stall shows.
package main

import (
	"encoding/json"
	"log"
	"os"
)

func main() {
	log.SetFlags(0)
	switch {
	case len(os.Args) == 2 && os.Args[1] == "send":
		var j job
		must(json.NewDecoder(os.Stdin).Decode(&j))
		must(json.NewEncoder(os.Stdout).Encode(j.run()))
	case len(os.Args) == 3 && os.Args[1] == "serve":
		serve(os.Args[2])
	default:
		log.Fatal("usage: load send < job.json | load serve ADDRESS")
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
