//go:build linux

package servers

import (
	"time"

	"rpp-node/prover/stark"
	"rpp-node/scheduler"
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
// A core of a server with so many threads limits each connection. whole is that server's time for the whole proof.
func (j *Job) Transfers(workers, threads int, whole time.Duration, bitsPerSecond float64) time.Duration {
	bytes := j.WitnessBytes
	if workers > 1 {
		bytes += 2*j.Split.WireBytes - j.Split.WireBytes/int64(workers)
	}
	host := scheduler.Host{Threads: threads, CellTime: float64(whole) / float64(j.Cost.Cells)}
	return time.Duration(float64(bytes) / host.RelayRate(bitsPerSecond/8) * float64(time.Second))
}
