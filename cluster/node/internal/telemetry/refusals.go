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

// Refused counts something that is not what it claims to be: a proof, a key, a witness or
// what a worker made. Nothing of it has reached the cluster's state. details are names and
// values for the log.
func (tel *Telemetry) Refused(what, family, why string, details ...any) {
	tel.Metrics.TamperRejected(what)
	tel.Self.Log.Warn("refused", append([]any{"target", "plonky3", "tamper", what, "family", family, "reason", why}, details...)...)
}

// WitnessTamper tells what is wrong with a witness that reads well and proves nothing: of
// a consensus witness, whether it is a VRF proof or the quorum.
func WitnessTamper(family string, err error) string {
	switch {
	case family != "consensus":
		return "witness"
	case errors.Is(err, vrf.ErrInvalid):
		return "vrf"
	}
	return "quorum"
}
