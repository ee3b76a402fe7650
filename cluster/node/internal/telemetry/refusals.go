package telemetry

import (
	"context"
	"errors"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/witness"
)

// CountRefusal counts the error of a submission. A caller that has given up is not counted,
// because a tenant chooses its own deadline.
func (tel *Telemetry) CountRefusal(ctx context.Context, err error) {
	if ctx.Err() == nil && tel.Monitor.Refused(err, tel.Self.Now()) {
		code := fault.Of(err).Code
		tel.Metrics.SubmissionRefused(string(code))
		if tel.loggedRefusals.due(code, tel.Self.Now()) {
			tel.Self.Log.Warn("submissions are refused", "code", code, "error", err)
		}
	}
}

// refusalLogPause is the least time between two log lines about refusals with one code. An overloaded cluster refuses
// thousands of submissions a second.
const refusalLogPause = 10 * time.Second

// loggedRefusals remembers when each code was last logged.
type loggedRefusals struct {
	mu   sync.Mutex
	last map[fault.Code]time.Time // guarded by mu
}

func (l *loggedRefusals) due(code fault.Code, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.last[code]).Abs() < refusalLogPause {
		return false
	}
	if l.last == nil {
		l.last = map[fault.Code]time.Time{}
	}
	l.last[code] = now
	return true
}

// WitnessRefused records a submitted witness of a built-in family that could not be decoded. A malformed file is
// only logged. A well-formed witness that breaks its family's rules counts as tampered.
func (tel *Telemetry) WitnessRefused(family, tenant string, err error) {
	if errors.Is(err, witness.ErrFalse) {
		tel.Refused(WitnessTamper(family, err), family, err.Error(), "tenant", tenant)
	} else {
		tel.Self.Log.Debug("a witness is malformed", "target", "plonky3", "family", family, "tenant", tenant)
	}
}

// Refused counts and logs invalid data: a proof, a key, a witness or a worker's result. None of that data has
// reached the replicated state. details are pairs of names and values for the log.
func (tel *Telemetry) Refused(what, family, why string, details ...any) {
	tel.Metrics.TamperRejected(what)
	tel.Self.Log.Warn("refused", append([]any{"target", "plonky3", "tamper", what, "family", family, "reason", why}, details...)...)
}

// WitnessTamper returns the metric label for a witness that is well-formed but invalid. For a consensus witness,
// the label tells whether a VRF proof or the quorum is invalid.
func WitnessTamper(family string, err error) string {
	switch {
	case family != "consensus":
		return "witness"
	case errors.Is(err, vrf.ErrInvalid):
		return "vrf"
	}
	return "quorum"
}

// falseReleasesMax bounds the released proofs that a node remembers as invalid.
const falseReleasesMax = 1 << 16

// falseReleases is the set of the digests of the released proofs that a node has found invalid.
type falseReleases struct {
	mu   sync.Mutex
	seen map[fsm.Digest]bool // guarded by mu
}

// add reports whether the digest is new.
func (f *falseReleases) add(proof fsm.Digest) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.seen[proof] {
		return false
	}
	if f.seen == nil || len(f.seen) == falseReleasesMax {
		f.seen = map[fsm.Digest]bool{}
	}
	f.seen[proof] = true
	return true
}

// FalseRelease counts and logs a released job whose proof is invalid, once for each proof.
func (tel *Telemetry) FalseRelease(j *fsm.Job, code string) {
	if !tel.falseReleases.add(j.Release.ProofDigest) {
		return
	}
	tel.Metrics.TamperAccepted()
	tel.Self.Log.Error("a job was released with an invalid proof; a voter is faulty or malicious", "target", "plonky3", "family", j.Family, "job", j.ID,
		"epoch", j.Epoch, "proof", j.Release.ProofDigest, "code", code, "receipts", len(j.Release.Receipts))
}
