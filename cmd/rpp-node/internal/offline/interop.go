package offline

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/definition/interop"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/key"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/usercircuit/registered"
)

// InteropCmd works on circuits as files. The security floor does not apply: the bits that
// the parameters attain are printed.
type InteropCmd struct {
	Prove  interopProveCmd  `cmd:"" help:"Prove an instance that includes its traces, and write the proof in Plonky3's encoding."`
	Verify interopVerifyCmd `cmd:"" help:"Verify a proof in Plonky3's encoding. The exit code is 0 if the proof is valid, and 1 if it is rejected."`
}

type interopFiles struct {
	Circuit  string `arg:"" help:"Circuit file in the rpp-circuit-1 format." type:"path"`
	Instance string `arg:"" help:"Instance file in the rpp-instance-1 format." type:"path"`
	Proof    string `arg:"" help:"Proof file in Plonky3's encoding: 'prove' writes it, and 'verify' reads it." type:"path"`
	Threads  int    `help:"Number of threads to use. Default: 0, which uses all CPU cores." default:"0"`
	JSON     bool   `help:"Print the result as JSON."`
}

// load reads the circuit, derives its preprocessed commitment, and reads the instance.
func (f *interopFiles) load() (*stark.Key, *interop.Instance, *device.CPU, error) {
	dev, err := cli.CPU(f.Threads)
	if err != nil {
		return nil, nil, nil, err
	}
	b, err := fileio.ReadJSON(f.Circuit, interop.MaxFileBytes, interop.CircuitFormat, interop.ErrFile)
	if err != nil {
		return nil, nil, nil, err
	}
	s, err := interop.DecodeCircuit(b, func(name string) ([]byte, error) {
		if !filepath.IsLocal(name) {
			return nil, exit.UsageError(fmt.Errorf("%s: tables: %q is outside the circuit's directory", f.Circuit, name))
		}
		return fileio.ReadJSON(filepath.Join(filepath.Dir(f.Circuit), name), interop.MaxFileBytes, "", interop.ErrFile)
	})
	if err != nil {
		return nil, nil, nil, fmt.Errorf("%s: %w", f.Circuit, err)
	}
	if b, err = fileio.ReadJSON(f.Instance, interop.MaxFileBytes, interop.InstanceFormat, interop.ErrFile); err != nil {
		return nil, nil, nil, err
	}
	in, err := interop.DecodeInstance(b, s)
	if err != nil {
		return nil, nil, nil, fmt.Errorf("%s: %w", f.Instance, err)
	}
	if err := s.CheckHeights(in.LogHeights); err != nil {
		return nil, nil, nil, fmt.Errorf("%s: %w", f.Instance, err)
	}
	if err := s.CheckPublics(in.Publics); err != nil {
		return nil, nil, nil, fmt.Errorf("%s: %w", f.Instance, err)
	}
	return stark.NewKey(s, dev), in, dev, nil
}

// interopResult is what the commands print.
type interopResult struct {
	Verdict    string           `json:"verdict"`
	ProofBytes int              `json:"proof_bytes"`
	Millis     float64          `json:"ms"`
	Soundness  soundness.Report `json:"soundness"`
}

func (r *interopResult) print(e *cli.Env, asJSON bool) error {
	if asJSON {
		return output.WriteJSON(e.Out, r)
	}
	fmt.Fprintf(e.Out, "%s %d bytes, %.1f ms\n", r.Verdict, r.ProofBytes, r.Millis)
	for _, line := range r.Soundness.Lines() {
		fmt.Fprintln(e.Out, line)
	}
	return nil
}

type interopProveCmd struct {
	interopFiles `embed:""`
	Force        bool `help:"Prove even if the traces violate a constraint. Verifiers will reject the proof."`
	overwrite.Flag
}

// DeclareFiles makes the proof an output. Its tag is shared with 'interop verify', which reads it.
func (c *interopProveCmd) DeclareFiles(f *overwrite.Files) {
	f.Inputs = []overwrite.File{{Role: "<circuit>", Path: c.Circuit}, {Role: "<instance>", Path: c.Instance}}
	f.Outputs = []overwrite.File{{Role: "<proof>", Path: c.Proof, Kind: fileio.Kinds["proof"]}}
}

func (c *interopProveCmd) Help() string {
	return "Example:\n  rpp-node interop prove fib.circuit.json fib.instance.json fib.bin"
}

func (c *interopProveCmd) Run(e *cli.Env) error {
	if err := e.PrepareOutput(c.Proof); err != nil {
		return err
	}
	k, in, dev, err := c.load()
	if err != nil {
		return err
	}
	if in.Traces == nil {
		return exit.UsageError(fmt.Errorf("%s: traces: missing, but required for proving", c.Instance))
	}
	if !c.Force {
		if err := k.Sys.Circuit.Check(in.Traces, in.Publics); err != nil {
			return err
		}
	}
	report, err := key.Analyse(k.Sys, in.LogHeights)
	if err != nil {
		return err
	}
	watch := NewStages(e.Err, "interop")
	if c.JSON {
		watch.Out = nil
	}
	start := time.Now()
	p, err := stark.Prove(k, &stark.Witness{Traces: in.Traces, Publics: in.Publics},
		stark.Options{Device: dev, Plan: shard.DefaultPlan(), Begin: watch.Begin, Consume: true, Force: c.Force})
	if err != nil {
		return err
	}
	took := output.MillisSince(start)
	b := codec.Format{Ext: k.Sys.Ext, Hash: k.Sys.Hash}.Encode(nil, p)
	if err := fileio.Write(c.Proof, b); err != nil {
		return err
	}
	e.Log.Info("proved", "circuit", c.Circuit, "ms", took, "bytes", len(b))
	return (&interopResult{"proved", len(b), took, report}).print(e, c.JSON)
}

type interopVerifyCmd struct {
	interopFiles `embed:""`
	Floor        float64 `name:"security-floor" default:"100" help:"Minimum proven bits of security; a weaker proof is rejected. Default: 100."`
	cli.WeaknessFlags
}

func (c *interopVerifyCmd) Help() string {
	return "Example:\n  rpp-node interop verify fib.circuit.json fib.instance.json fib.bin"
}

func (c *interopVerifyCmd) Run(e *cli.Env) error {
	k, in, _, err := c.load()
	if errors.Is(err, system.ErrHeights) || errors.Is(err, system.ErrPublics) {
		return fmt.Errorf("%w: %w", exit.ErrRejected, err) // no proof is one of such an instance
	}
	if err != nil {
		return err
	}
	b, err := fileio.Read(c.Proof, codec.MaxInteropBytes)
	if err != nil {
		return err
	}
	k.Sys.Accepted, err = c.Accepted()
	if err != nil {
		return err
	}
	st := &verifier.Statement{LogHeights: in.LogHeights, Publics: in.Publics}
	claim, err := registered.NewClaim(k.Sys, st, c.Floor)
	if err != nil {
		return rejectBelowFloor(err)
	}
	start := time.Now()
	if err := verifier.VerifyBytes(k.Sys, st, b, codec.MaxInteropBytes); err != nil {
		return err
	}
	took := output.MillisSince(start)
	e.Log.Info("verified", "circuit", c.Circuit, "ms", took, "bytes", len(b))
	return (&interopResult{"verified", len(b), took, claim.Soundness}).print(e, c.JSON)
}
