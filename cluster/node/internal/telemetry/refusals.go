package telemetry

import (
	"context"
	"errors"

	"rpp-node/cluster/fault"
	"rpp-node/prover/chain/vrf"
)

// CountRefusal counts the error of a submission. A caller that has given up is not counted,
// because a tenant chooses its own deadline.
func (tel *Telemetry) CountRefusal(ctx context.Context, err error) {
	if ctx.Err() == nil && tel.Monitor.Refused(err, tel.Self.Now()) {
		tel.Metrics.SubmissionRefused(string(fault.Of(err).Code))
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
