package main

import (
	"iter"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// The fields of job and result are documented in ../generator.ts.
type job struct {
	Targets                          []endpoint
	Protocol, Path                   string
	Hosts                            []string
	Headers                          []map[string]string
	Connections, Rate, Turns, TurnMs int
	ReconnectEvery                   int
}

type result struct {
	Requests  int     `json:"requests"`
	Errors    int     `json:"errors"`
	LastError string  `json:"lastError"`
	PerSecond float64 `json:"perSecond"`
	CPUUs     float64 `json:"cpuUs"`
	CPURatio  float64 `json:"cpuRatio"`
	P50Us     float64 `json:"p50Us"`
	P99Us     float64 `json:"p99Us"`
	P999Us    float64 `json:"p999Us"`
}

type target struct {
	*job
	port, pid   int
	hosts       []string
	headers     []string
	connections []connection
	sent        atomic.Int64

	mutex       sync.Mutex
	errors      int
	lastError   string
	latenciesUs []float64
	// One value for each turn.
	cpuUs, perSecond []float64
}

const warmUp = 100 * time.Millisecond

type endpoint struct {
	Port, Pid int
	Hosts     []string
}

func (j *job) run() []result {
	var targets []*target
	for _, given := range j.Targets {
		t := &target{job: j, port: given.Port, pid: given.Pid, headers: headerLines(j.Headers), connections: make([]connection, j.Connections)}
		if t.hosts = given.Hosts; t.hosts == nil {
			t.hosts = j.Hosts
		}
		t.turn(warmUp)
		// Errors count from the first request.
		t.latenciesUs, t.cpuUs, t.perSecond = nil, nil, nil
		targets = append(targets, t)
	}
	for range j.Turns {
		// In random order, so that no target always follows the same one.
		for _, index := range rand.Perm(len(targets)) {
			targets[index].turn(time.Duration(j.TurnMs) * time.Millisecond)
		}
	}
	var results []result
	for _, t := range targets {
		results = append(results, t.summary(targets[0]))
	}
	return results
}

func (t *target) turn(length time.Duration) {
	before, cpuBefore, began := len(t.latenciesUs), workerCPU(t.pid), time.Now()
	schedule := backToBack(length)
	if t.Rate > 0 {
		schedule = fixedRate(t.Rate, length)
	}
	var group sync.WaitGroup
	for slot := range t.connections {
		group.Go(func() {
			for due := range schedule {
				t.record(due, t.request(slot))
			}
		})
	}
	group.Wait()
	count := float64(len(t.latenciesUs) - before)
	t.perSecond = append(t.perSecond, count/time.Since(began).Seconds())
	t.cpuUs = append(t.cpuUs, microseconds(workerCPU(t.pid)-cpuBefore)/count)
}

// backToBack makes a request due as soon as a connection is free.
func backToBack(length time.Duration) iter.Seq[time.Time] {
	end := time.Now().Add(length)
	return func(yield func(time.Time) bool) {
		for yield(time.Now()) && time.Now().Before(end) {
		}
	}
}

// fixedRate makes requests due whether or not a connection is free. Latency counts from that moment, so a stall shows in
// every request that it delays: there is no coordinated omission.
func fixedRate(rate int, length time.Duration) iter.Seq[time.Time] {
	interval := time.Second / time.Duration(rate)
	queue := make(chan time.Time, max(1, length/interval))
	go tick(interval, cap(queue), queue)
	return func(yield func(time.Time) bool) {
		for due := range queue {
			if !yield(due) {
				return
			}
		}
	}
}

func (t *target) request(slot int) error {
	number := int(t.sent.Add(1))
	// A prime stride, so that successive requests do not go to routes that are neighbours in memory.
	host := t.hosts[number*7919%len(t.hosts)]
	if t.connections[slot] == nil {
		conn, err := dial(t.Protocol, t.port, host)
		if err != nil {
			return err
		}
		t.connections[slot] = conn
	}
	err := t.connections[slot].send(host, t.Path, t.headers[number%len(t.headers)])
	if err != nil || t.ReconnectEvery > 0 && number%t.ReconnectEvery == 0 {
		t.connections[slot].Close()
		t.connections[slot] = nil
	}
	return err
}

func (t *target) record(due time.Time, err error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.latenciesUs = append(t.latenciesUs, microseconds(time.Since(due)))
	if err != nil {
		t.errors++
		t.lastError = err.Error()
	}
}

func (t *target) summary(reference *target) result {
	var ratios []float64
	for turn, cost := range reference.cpuUs {
		if cost > 0 {
			ratios = append(ratios, t.cpuUs[turn]/cost)
		}
	}
	return result{
		Requests:  int(t.sent.Load()),
		Errors:    t.errors,
		LastError: t.lastError,
		PerSecond: quantile(t.perSecond, 0.5),
		CPUUs:     quantile(t.cpuUs, 0.5),
		CPURatio:  quantile(ratios, 0.5),
		P50Us:     quantile(t.latenciesUs, 0.5),
		P99Us:     quantile(t.latenciesUs, 0.99),
		P999Us:    quantile(t.latenciesUs, 0.999),
	}
}

func quantile(values []float64, share float64) float64 {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[int(share*float64(len(values)))]
}

func microseconds(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }
