package demo

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
)

// demoSplit is what the timeline of the user's job says about its shards.
type demoSplit struct {
	Job      string      `json:"job"`
	Reason   string      `json:"reason"` // the scheduler's
	Shards   int         `json:"shards"` // 0 if the proof was not split
	Devices  []demoShare `json:"devices"`
	Moves    []demoMove  `json:"moves"`
	Paused   string      `json:"paused"` // the device that the demo paused
	PausedMS int64       `json:"paused_ms"`
}

// demoShare is the shards of which a device computed at least one step.
type demoShare struct {
	Device string   `json:"device"`
	Shards []uint32 `json:"shards"`
}

// demoMove is a shard that went to another device.
type demoMove struct {
	Shard uint32 `json:"shard"`
	How   string `json:"how"` // stolen, hedged or inherited
	From  string `json:"from"`
	To    string `json:"to"`
	Step  string `json:"step"`
}

// splitTries bounds the jobs of the user's circuit. On an overloaded machine, an election or a late worker can prevent a steal.
const splitTries = 3

// The names of the demo's workers.
const (
	firstWorker = "worker-1"
	newWorker   = "worker-2"
)

// steal has a new worker join a proof of the user's circuit, until a timeline shows that it has stolen a shard. It returns all its jobs.
func (d *demo) steal(ctx context.Context, seed uint64) (jobs []*demoJob, _ *demoSplit, _ error) {
	d.heading("A new worker joins a running proof")
	start := d.cluster.AddWorker
	for try := uint64(0); ; try++ {
		j, s, err := d.proveAndJoin(ctx, seed+try, start)
		if err != nil {
			return nil, nil, err
		}
		jobs = append(jobs, j)
		stolen := s.stolenBy(newWorker)
		if stolen > 0 {
			d.say("The proof is finished. %s stole %d of its %d shards from %s.", newWorker, stolen, s.Shards, firstWorker)
		} else {
			d.say("The proof is finished, but its timeline shows no stolen shard. The machine may be overloaded.")
		}
		if stolen > 0 || len(jobs) == splitTries {
			return jobs, s, nil
		}
		if err := d.cluster.Stop(newWorker); err != nil {
			return nil, nil, err
		}
		start = d.cluster.Restart
	}
}

// proveAndJoin has the cluster prove the user's circuit, and starts the new worker once the proof has begun.
func (d *demo) proveAndJoin(ctx context.Context, seed uint64, start func(context.Context, string) error) (*demoJob, *demoSplit, error) {
	h := newHold()
	d.workers.hold.Store(h)
	defer d.workers.hold.Store(nil)

	ctx, cancel := context.WithCancel(ctx)
	var j *demoJob
	var proveErr error
	ended := make(chan struct{})
	d.working("submitting a user's circuit")
	go func() {
		defer close(ended)
		j, proveErr = d.proveCircuit(ctx, seed)
	}()
	defer func() { cancel(); <-ended }()

	select {
	case <-h.begun:
		d.say("%s began to prove a user's circuit: %s, with 2^%d rows of %d columns.", firstWorker, circuitName, circuitLogRows, circuitColumns)
		d.say("Starting %s. The demo pauses %s meanwhile, so that it cannot finish first.", newWorker, firstWorker)
	case <-ended:
		if proveErr != nil {
			return nil, nil, proveErr
		}
	}
	if err := start(ctx, newWorker); err != nil {
		return nil, nil, exit.StartUpError(err)
	}
	select {
	case <-h.helped:
		d.say("%s joined the proof and received the traces. Both workers are now computing.", newWorker)
		d.working("proving on two workers")
	case <-ended:
	}
	if <-ended; proveErr != nil {
		return nil, nil, proveErr
	}
	s, err := d.readSplit(ctx, j.id, h)
	return j, s, err
}

// readSplit fetches the timeline of a job that has ended. It must run before the leader is killed, which stores the timeline.
func (d *demo) readSplit(ctx context.Context, id []byte, h *hold) (*demoSplit, error) {
	resp, err := d.as.Jobs.Get(ctx, &rppv1.GetRequest{Id: id, Timeline: true})
	if err != nil {
		return nil, err
	}
	s := splitOf(resp.Timeline)
	held, waited := h.outcome()
	s.Job, s.Paused, s.PausedMS = fmt.Sprintf("%x", id), held, waited.Milliseconds()
	return s, nil
}

// stolenBy counts the different shards that the devices of a worker have stolen.
func (s *demoSplit) stolenBy(worker string) int {
	shards := map[uint32]bool{}
	for _, m := range s.Moves {
		if m.How == "stolen" && strings.HasPrefix(m.To, worker+"/") {
			shards[m.Shard] = true
		}
	}
	return len(shards)
}

// splitOf reads the timeline of a job that at most two devices have shared.
func splitOf(line *rppv1.Timeline) *demoSplit {
	s, shards := &demoSplit{Devices: []demoShare{}, Moves: []demoMove{}}, map[string][]uint32{}
	for _, span := range line.GetSpans() {
		if span.Kind == "lease" && span.Name != "help" {
			s.Reason = cmp.Or(s.Reason, span.Reason)
		}
		if jobplan.InGroup(span) {
			shards[span.Device] = append(shards[span.Device], span.ComputedShards...)
		}
		if span.NotShards {
			continue
		}
		for _, shard := range span.Shards {
			if s.Shards = max(s.Shards, int(shard)+1); span.Reason != "" {
				s.Moves = append(s.Moves, demoMove{Shard: shard, How: span.Reason, To: span.Device, Step: span.Name})
			}
		}
	}
	for _, device := range slices.Sorted(maps.Keys(shards)) {
		slices.Sort(shards[device])
		s.Devices = append(s.Devices, demoShare{device, append([]uint32{}, slices.Compact(shards[device])...)})
		for i := range s.Moves {
			if s.Moves[i].To != device {
				s.Moves[i].From = device
			}
		}
	}
	return s
}

var moveVerbs = map[string]string{"stolen": "stole", "hedged": "took over the overdue"}

// print says which device computed which shards.
func (s *demoSplit) print(w io.Writer) {
	if s.Shards == 0 {
		fmt.Fprintf(w, "the timeline of registered/%s shows no split this time: %s\n", circuitName, cmp.Or(s.Reason, "the leader changed while the job ran"))
		return
	}
	fmt.Fprintf(w, "the proof of registered/%s was split into %d shards; its timeline shows:\n", circuitName, s.Shards)
	for _, share := range s.Devices {
		line := fmt.Sprintf("  %s computed %s", share.Device, shardList(share.Shards))
		if share.Device == s.Paused {
			line += fmt.Sprintf("; the demo paused it for %s", output.Milliseconds(float64(s.PausedMS)))
		}
		fmt.Fprintln(w, line)
	}
	for _, m := range s.Moves {
		fmt.Fprintf(w, "  %s %s shard %d from %s, in the step %s\n", m.To, cmp.Or(moveVerbs[m.How], m.How), m.Shard, m.From, output.StepName(m.Step))
	}
}

func shardList(shards []uint32) string {
	list := output.Shards(shards)
	switch len(shards) {
	case 0:
		return "no shard"
	case 1:
		return "shard " + list
	}
	return "shards " + list
}
