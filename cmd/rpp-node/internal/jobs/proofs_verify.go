package jobs

import (
	"context"
	"fmt"
	"io"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/system/soundness"
)

// proofsVerifyCmd has a node verify a proof file, a bundle or an aggregate.
type proofsVerifyCmd struct {
	remote.Flags
	Proof      string `arg:"" help:"Proof file, bundle file or aggregate file to verify." type:"path"`
	MinVersion uint32 `name:"min-version" placeholder:"N" help:"Accept a superseded circuit version from N on, although it can prove a false statement. The cluster's own minimum applies too. Default: reject every superseded version."`
	offline.ItemsFlags

	Circuit   string   `help:"Definition file of your own circuit. The proof is then verified on this machine, with the checks and the output of 'rpp-node verify --circuit'." placeholder:"FILE" type:"path"`
	Statement string   `help:"With --circuit: your own copy of the statement file." placeholder:"FILE" type:"path"`
	Floor     *float64 `name:"security-floor" placeholder:"100" help:"With --circuit: minimum proven bits of security. Default: 100."`

	Verbose bool `help:"With --circuit: also show the fingerprint, the protocol and the table of soundness bounds."`
	cli.WeaknessFlags
}

func (c *proofsVerifyCmd) Help() string {
	return "The node that receives the request verifies the proof with the cluster's verifying key. To verify offline" +
		" on this machine, use 'rpp-node verify'. The proofs of a bundle are sent one by one, and the links " +
		"between them are checked on this machine, as are the items of an aggregate.\n\nExamples:\n  rpp-node validator proofs verify block.proof " +
		"--as me\n  rpp-node validator proofs verify block.bundle --as me\n" +
		"  rpp-node validator proofs verify history.aggregate --items items --as me"
}

func (c *proofsVerifyCmd) Run(e *cli.Env, line *kong.Context) error {
	if c.Circuit != "" {
		local := offline.VerifyCmd{Proof: c.Proof, Circuit: c.Circuit, Statement: c.Statement, Floor: c.Floor, JSON: c.JSON, Verbose: c.Verbose}
		local.WeaknessFlags = c.WeaknessFlags
		return local.Run(e, line)
	}
	if err := cli.RefuseFlags(line, "this flag needs --circuit", "statement", "security-floor", "accept-weakness"); err != nil {
		return err
	}
	in, err := fileio.Open(c.Proof)
	if err != nil {
		return err
	}
	defer in.Close()
	if !aggregate.Is(in.Head) {
		if err := cli.RefuseFlags(line, "this flag needs an aggregate", "items", "all-items", "accept-unseen-leaves"); err != nil {
			return err
		}
	}
	if bundle.Is(in.Head) {
		return c.CallUnbounded(func(ctx context.Context, to *caller.Caller) error {
			r, err := jobspec.VerifyChildren(func(each func(*container.File) error) (bundle.Span, error) {
				return bundle.VerifyStream(in.Reader, each)
			}, func(f *container.File) (*rppv1.VerifyResponse, error) {
				return c.ask(ctx, to, f.Encode(), true)
			})
			if err != nil {
				return err
			}
			return c.print(e, r)
		})
	}
	b, err := in.ReadAll(container.MaxRegisteredBytes)
	if err != nil {
		return err
	}
	if f, err := container.Decode(b); err == nil && f.IsRegistered() {
		return offline.NeedsCircuit(c.Proof, f)
	}
	if len(b) > api.ProofBytesMax {
		return exit.UsageError(fmt.Errorf("%s: larger than the limit of %d bytes", c.Proof, api.ProofBytesMax))
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		r, err := c.ask(ctx, to, b, false)
		if err != nil {
			return err
		}
		if r.Accepted && aggregate.Is(b) {
			return c.printAggregate(e, r, b)
		}
		return c.print(e, r)
	})
}

// ask has the node verify one proof file.
func (c *proofsVerifyCmd) ask(ctx context.Context, to *caller.Caller, file []byte, child bool) (*rppv1.VerifyResponse, error) {
	// The items may be too large for a request, so printAggregate checks them on this machine.
	req := &rppv1.VerifyRequest{ProofFile: file, MinVersion: c.MinVersion, BundleChild: child, AcceptUnseenLeaves: true}
	if len(c.Items) > 0 { // Only the items show the leaves' versions, so printAggregate checks the minimum.
		req.MinVersion = 1
	}
	return to.Jobs.Verify(ctx, req)
}

func (c *proofsVerifyCmd) print(e *cli.Env, r *rppv1.VerifyResponse) error {
	out := e.Out
	if c.JSON {
		if err := output.WriteJSON(e.Out, output.ProtoJSON(r)); err != nil {
			return err
		}
		out = io.Discard // Warnings still go to standard error.
	}
	if !r.Accepted {
		return &fault.Error{Kind: fault.Rejected, Code: fault.Code(r.Code), Message: fmt.Sprintf("%s: %s", c.Proof, r.Reason)}
	}
	if len(r.Children) == 0 {
		offline.WarnSuperseded(e.Err, c.Proof, r.Spec.Version, r.Spec.Weakness)
		return printVerdict(out, "verified", &rppv1.VerifiedChild{Spec: r.Spec, VerifyMs: r.VerifyMs, ProvenBits: r.ProvenBits})
	}
	fmt.Fprintf(out, "verified a bundle of %s: from %x to %x\n", output.Count(len(r.Children), "proof"), r.Before, r.After)
	for i, child := range r.Children {
		offline.WarnSuperseded(e.Err, offline.ChildName(i), child.Spec.Version, child.Spec.Weakness)
		if err := printVerdict(out, offline.ChildName(i)+":", child); err != nil {
			return err
		}
	}
	return nil
}

func printVerdict(w io.Writer, lead string, r *rppv1.VerifiedChild) error {
	s, bits := r.Spec, soundness.FormatBits(r.ProvenBits)
	fmt.Fprintf(w, "%s %s/%s %s, %s tree, chain %d: %.1f ms, %s bits proven\ncircuit version %s\n",
		lead, s.Family, s.Variant, s.Profile, s.Hash, s.ChainId, r.VerifyMs, bits, offline.DescribeVersion(s.Family, s.Variant, s.Version))
	return offline.PrintStatement(w, offline.StatementOf(s))
}

// printAggregate checks the items of an aggregate that the node has accepted, and prints it as 'rpp-node verify' does.
func (c *proofsVerifyCmd) printAggregate(e *cli.Env, r *rppv1.VerifyResponse, file []byte) error {
	f, err := aggregate.Decode(file)
	if err != nil {
		return fmt.Errorf("%s: %w", c.Proof, err)
	}
	v := &aggregate.Verified{File: f, Bits: r.ProvenBits, Earlier: f.Set != aggregate.SetOf(f.ChainID).Root()}
	stated, err := offline.DescribeAggregate(v, len(file), r.VerifyMs, c.ItemsFlags)
	if err != nil {
		return fmt.Errorf("%s: %w", c.Proof, err)
	}
	if err := stated.CheckMinVersion(c.MinVersion); err != nil {
		r.Accepted, r.Code, r.Reason = false, string(family.CodeMinVersion), err.Error()
		return c.print(e, r)
	}
	stated.Warn(e.Err)
	if c.JSON {
		fields := output.ProtoJSON(r).(map[string]any)
		fields["aggregate"] = stated
		return output.WriteJSON(e.Out, fields)
	}
	fmt.Fprintf(e.Out, "verified an aggregate (%s), chain %d: %.1f ms, %s bits proven\n", f.Program, f.ChainID, r.VerifyMs, soundness.FormatBits(r.ProvenBits))
	return stated.PrintStatement(e.Out)
}
