package validator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/alecthomas/kong"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/owncircuit"
	"rpp-node/prover/spec"
)

// runCircuit is submit for a user's own circuit.
func (c *proofsSubmitCmd) runCircuit(e *cli.Env, line *kong.Context) error {
	const why = "this flag is for the built-in families and cannot be used with --circuit"
	err := cmp.Or(cli.RefuseFlags(line, why, "family", "witness", "bundle", "profile", "hash", "chain-id"), cli.RequireFlags(line, "statement", "traces"))
	if err != nil {
		return err
	}
	if len(c.Children) > 0 {
		return exit.UsageError(errors.New("--circuit: the command takes no arguments; pass the files with --statement and --traces"))
	}
	r, err := owncircuit.Files{Circuit: c.Circuit, Statement: c.Statement, Traces: c.Traces}.Request()
	if err != nil {
		return err
	}
	r.Name, r.Tenant, r.IdempotencyKey = c.Name, c.Tenant, c.Key
	c.circuit = r.Circuit
	return c.open(e, func(ctx context.Context, to *caller.Caller) (*rppv1.SubmitResponse, error) {
		return to.SubmitCircuit(ctx, r)
	})
}

func isRegistered(j *rppv1.Job) bool { return j.GetSpec().GetFamily() == spec.Registered }

// remedyOf replaces the advice to run 'witness check', which reads only the witnesses of built-in families.
func remedyOf(j *rppv1.Job) string {
	if isRegistered(j) && fault.Code(j.Code) == fault.CodeInvalidWitness {
		return "correct the traces or the statement; 'rpp-node prove --circuit' checks them on this machine"
	}
	return j.Remedy
}

// security says how many bits of security a job's proof has. It is empty if the node did not say.
func security(j *rppv1.Job) string {
	if j.ConjecturedBits == 0 && !isRegistered(j) {
		return ""
	}
	return fmt.Sprintf("%.2f bits proven, %.2f conjectured", roundDown(j.ProvenBits), roundDown(j.ConjecturedBits))
}

// ownSecurity ends a line about a job of a registered circuit, whose security no profile fixes.
func ownSecurity(j *rppv1.Job) string {
	if !isRegistered(j) {
		return ""
	}
	return ", " + security(j)
}

// shortSecurity is the proven and the conjectured bits, for a column.
func shortSecurity(j *rppv1.Job) string {
	if security(j) == "" {
		return ""
	}
	return fmt.Sprintf("%d/%d", int(j.ProvenBits), int(j.ConjecturedBits))
}

// roundDown keeps two decimals. Bits are never rounded up.
func roundDown(bits float64) float64 { return math.Floor(bits*100) / 100 }
