//go:build linux

package servers

import (
	"sync"
	"time"

	"rpp-node/cluster/worker/relaycost"
	"rpp-node/prover/engine/stark"
	"rpp-node/scheduler/costmodel"
)

// Terms are the parts of a latency, by the name of a step or a stage.
type Terms map[string]time.Duration

// TermsOf returns the latency of a group without a network: the steps of one member, and the coordinator's work between
// the steps. Under an even plan, a member's work depends only on its own shards. One proof with the shares 2, 2, 4, 8 and 16
// thus measures groups of 16, 8, 4 and 2 workers. For a whole proof, both arguments are its only participant.
func TermsOf(coordinator, member Measurement) Terms {
	terms := Terms{}
	for stage, took := range coordinator.Stages {
		if stage != stageLoad || member.Journal == nil { // A member's first step includes the loading.
			terms[string(stage)] += took
		}
	}
	for _, e := range member.Journal {
		terms[e.Name] += e.CPU
	}
	return terms
}

// Sum is the whole latency.
func (t Terms) Sum() (sum time.Duration) {
	for _, took := range t {
		sum += took
	}
	return sum
}

// OverRows is the part of the latency that grows with the rows. It lacks the grinding, the queries and the verification.
func (t Terms) OverRows() time.Duration {
	return t.Sum() - t[string(stark.StageGrind)] - t[string(stark.StageQuery)] - t[string(stark.StageDone)]
}

// Transfers is the time in which the traces reach a group, and in which its coordinator collects the quotient and passes it on.
// The servers have so many threads, and each of their cores relays as fast as a core of this machine.
func (j *Job) Transfers(workers, threads int, bitsPerSecond float64) time.Duration {
	bytes := j.WitnessBytes
	if workers > 1 {
		bytes += 2*j.Split.WireBytes - j.Split.WireBytes/int64(workers)
	}
	host := costmodel.Host{Threads: threads, RelayTime: j.relayTime()}
	return time.Duration(float64(bytes) / host.RelayRate(bitsPerSecond/8) * float64(time.Second))
}

// measureRelayTime measures once, so that all figures of a run rest on the same cost.
var measureRelayTime = sync.OnceValues(func() (float64, error) { return relaycost.Measure(time.Now) })

// relayTime is what a worker on this machine would report.
func (j *Job) relayTime() float64 {
	nanos, err := measureRelayTime()
	must(j.t, err)
	return nanos
}
