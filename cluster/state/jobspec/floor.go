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
	kind, bound, floor, repair := "conjectured", r.Conjectured, conjecturedFloor, r.ConjecturedRaises
	if bound.Bits() >= float64(floor) {
		kind, bound, floor, repair = "proven", r.Proven(), provenFloor, r.Raises
	}
	if bound.Bits() >= float64(floor) {
		return nil
	}
	message := fmt.Sprintf("the job has %s %s bits of security, but the cluster's floor for registered circuits is %d", soundness.FormatBits(bound.Bits()), kind, floor)
	var remedy string
	switch raises, suffice := repair(float64(floor)); {
	case r.Warning != "" && kind == "proven":
		message, remedy = message+". "+strings.TrimSuffix(r.Warning, "."), "correct the circuit, or "
	case suffice:
		remedy = soundness.JoinSteps(nil, raises) + ", or "
	case float64(floor) <= r.Params.DigestBits:
		remedy = "no queries or grinding suffice, so use an extension of higher degree or other heights of the tables, or "
	}
	err := fault.New(fault.CodeFloor, "%s", message)
	err.Remedy = remedy + "ask the operator to lower the floor for registered circuits"
	return err
}
