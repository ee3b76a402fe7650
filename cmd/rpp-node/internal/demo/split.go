package demo

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cmd/rpp-node/internal/output"
)

// demoSplit is what the timeline of the user's job says about its shards.
type demoSplit struct {
	Job      string      `json:"job"`
	Reason   string      `json:"reason"` // the scheduler's
	Shards   int         `json:"shards"` // 0 if the proof was not split
	Devices  []demoShare `json:"devices"`
	Moves    []demoMove  `json:"moves"`
	Paused   string      `json:"paused"` // the device that the demo made slow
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

// splitTries bounds the jobs of the user's circuit. On an overloaded machine, an election or a late worker can prevent a split.
const splitTries = 3

// steal proves the user's circuit with a slow helper, until a timeline shows a stolen shard. It returns all its jobs.
func (d *demo) steal(ctx context.Context, seed uint64) (jobs []*demoJob, s *demoSplit, _ error) {
	d.begin("proving a user's circuit, " + circuitName)
	defer d.workers.delay.arm(false)
	for try := range uint64(splitTries) {
		if try > 0 {
			d.say("no shard was stolen; proving the circuit with the next seed")
		}
		d.workers.delay.arm(true)
		j, err := d.proveCircuit(ctx, seed+try)
		if err == nil {
			s, err = d.readSplit(ctx, j.id)
		}
		if err != nil {
			return nil, nil, err
		}
		if jobs = append(jobs, j); slices.ContainsFunc(s.Moves, func(m demoMove) bool { return m.How == "stolen" }) {
			break
		}
	}
	return jobs, s, nil
}

// readSplit fetches the timeline of a job that has ended. It must run before the leader is killed, which stores the timeline.
func (d *demo) readSplit(ctx context.Context, id []byte) (*demoSplit, error) {
	resp, err := d.as.Jobs.Get(ctx, connect.NewRequest(&rppv1.GetRequest{Id: id, Timeline: true}))
	if err != nil {
		return nil, err
	}
	s := splitOf(resp.Msg.Timeline)
	paused, took := d.workers.delay.outcome()
	s.Job, s.Paused, s.PausedMS = fmt.Sprintf("%x", id), paused, took.Milliseconds()
	return s, nil
}

// splitOf reads the timeline of a job that at most two devices have shared.
func splitOf(line *rppv1.Timeline) *demoSplit {
	s, shards := &demoSplit{Devices: []demoShare{}, Moves: []demoMove{}}, map[string][]uint32{}
	for _, span := range line.GetSpans() {
		if span.Kind == "lease" && span.Name != "help" {
			s.Reason = cmp.Or(s.Reason, span.Reason)
		}
		if span.Kind == "lease" && span.Name != "prove" || len(span.Shards) > 0 {
			shards[span.Device] = append(shards[span.Device], span.Shards...)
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
			line += fmt.Sprintf("; it was slow, because the demo paused its process for %s", output.Milliseconds(float64(s.PausedMS)))
		}
		fmt.Fprintln(w, line)
	}
	for _, m := range s.Moves {
		fmt.Fprintf(w, "  %s %s shard %d from %s, in the step %s\n", m.To, cmp.Or(moveVerbs[m.How], m.How), m.Shard, m.From, m.Step)
	}
}

func shardList(shards []uint32) string {
	list := strings.ReplaceAll(strings.Trim(fmt.Sprint(shards), "[]"), " ", ", ")
	switch len(shards) {
	case 0:
		return "no shard"
	case 1:
		return "shard " + list
	}
	return "shards " + list
}
