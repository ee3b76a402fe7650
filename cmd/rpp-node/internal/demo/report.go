package demo

import (
	"cmp"
	"fmt"
	"io"
	"math"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
)

// print writes the results. A failed check also shows the table of jobs.
func (c *Cmd) print(e *cli.Env, r *demoResult) error {
	var err error
	if c.JSON {
		err = output.WriteJSON(e.Out, r)
	} else {
		err = r.report(e.Out, c.Verbose || r.Verdict == demoWrong)
	}
	if err == nil && r.Verdict == demoWrong {
		return fmt.Errorf("%w: a check of the demo has failed; its results show which one", exit.ErrRejected)
	}
	return err
}

func (r *demoResult) report(w io.Writer, verbose bool) error {
	if verbose {
		fmt.Fprintln(w)
		if err := r.table(w); err != nil {
			return err
		}
		if r.Split != nil {
			r.Split.print(w)
		}
	}
	verified, equal, bits := 0, 0, math.Inf(1)
	for _, o := range r.Jobs {
		if o.Rejection == "" {
			verified++
		}
		if o.Equal {
			equal++
		}
		bits = min(bits, o.Bits)
	}
	fmt.Fprintf(w, "\nResults after %.1f s\n", r.Seconds)
	if r.Released == uint64(len(r.Jobs)) {
		fmt.Fprintf(w, "  No job was lost, and each of the %d proofs was released exactly once.\n", len(r.Jobs))
	} else {
		fmt.Fprintf(w, "  The cluster released %d proofs for %d jobs.\n", r.Released, len(r.Jobs))
	}
	fmt.Fprintf(w, "  %d of %d proofs verified, each with at least %.0f bits of proven security.\n", verified, len(r.Jobs), math.Floor(bits))
	fmt.Fprintf(w, "  %d of %d proofs are byte for byte the proofs that a single process makes.\n", equal, len(r.Jobs))
	relation := "equals"
	if !r.Plonky3.Equal {
		relation = "DIFFERS from"
	}
	fmt.Fprintf(w, "  That process's proof of a small test circuit %s the %d bytes recorded from Plonky3 %s.\n", relation, r.Plonky3.ProofBytes, r.Plonky3.Release)
	if a := r.Aggregate; a != nil {
		fmt.Fprintf(w, "  The aggregate of %s has %d bytes and %.0f bits of proven security. Its root was checked in %s.\n",
			a.Proofs(), a.FileBytes, math.Floor(a.Bits), output.Milliseconds(a.VerifyMS))
	}
	if r.Verdict == demoWrong {
		return nil
	}
	_, err := fmt.Fprintln(w, "\nNext: 'rpp-node dev' starts a cluster for your own circuit, and the tutorial shows how to use it.")
	return err
}

func (r *demoResult) table(w io.Writer) error {
	t := output.NewTable(w, "CIRCUIT", "SEED", "ROWS", "CELLS", "PROVED ON", "RELEASED AFTER", "RECEIPTS", "PROVE", "VERIFY", "BYTES", "BITS", "VERIFIED")
	for _, o := range r.Jobs {
		verified := "yes"
		if !o.sound() {
			verified = "NO: " + cmp.Or(o.Rejection, "a single process makes other bytes")
		}
		t.Row(o.Family+"/"+o.Variant, o.Seed, fmt.Sprintf("2^%d", o.LogRows), o.Cells, o.Device, fmt.Sprintf("%d ms", o.ReleasedMS), o.Receipts,
			output.Milliseconds(o.ProveMS), output.Milliseconds(o.VerifyMS), o.ProofBytes, fmt.Sprintf("%.2f", math.Floor(o.Bits*100)/100), verified)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintln(w, "RELEASED AFTER includes the wait for earlier jobs and the recovery from both kills. PROVE is the time in a single process.")
	return err
}
