package jobspec

import (
	"fmt"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/prover/system/soundness"
)

// CheckFloors refuses a job of a registered circuit that has fewer conjectured or proven bits than the cluster's
// floors for such circuits.
func CheckFloors(r *soundness.Report, conjecturedFloor, provenFloor uint32) error {
	kind, bound, floor := "conjectured", r.Conjectured, conjecturedFloor
	if bound.Bits() >= float64(floor) {
		kind, bound, floor = "proven", r.Proven(), provenFloor
	}
	if bound.Bits() >= float64(floor) {
		return nil
	}
	message := fmt.Sprintf("the job has %s %s bits of security, but the cluster's floor for registered circuits is %d", soundness.FormatBits(bound.Bits()), kind, floor)
	var remedy string
	switch source := bound.Binding().Source; {
	case r.Warning != "" && kind == "proven":
		message, remedy = message+". "+strings.TrimSuffix(r.Warning, "."), "correct the circuit, or "
	case source == soundness.Digest: // no parameter raises this term
	case source == soundness.Query || bound.Regime == soundness.Johnson:
		remedy = "use more queries, a larger blow-up or more grinding, or "
	default:
		remedy = fmt.Sprintf("the %s term sets the limit, so more queries do not help; use an extension field of higher degree or smaller tables, or ", source)
	}
	err := fault.New(fault.CodeFloor, "%s", message)
	err.Remedy = remedy + "ask the operator to lower the floor for registered circuits"
	return err
}
