package offline

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/findings"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/custom"
)

// Print shows the outline of s to a person.
func (r *Outline) Print(w io.Writer, s custom.Circuit) error { return r.print(w, s, nil) }

// print is Print for an outline in which the heights of some tables are assumed.
func (r *Outline) print(w io.Writer, s custom.Circuit, assumed []int) error {
	constants := ""
	if r.OwnConstants {
		constants = ", custom round constants"
	}
	p := s.Scheme()
	f := p.FRI
	fmt.Fprintf(w, "%s, %s challenger%s\n", describeProtocol(s), r.Challenger, constants)
	fmt.Fprintf(w, "FRI: blow-up %d, %d queries, arity up to 2^%d, final polynomial of %s, cap heights %d and %d\n",
		1<<f.LogBlowup, f.NumQueries, f.MaxLogArity, output.Count(1<<f.LogFinalPolyLen, "coefficient"), f.CapHeight, p.FoldCapHeight)
	fmt.Fprintf(w, "Proof-of-work bits: lookups %d, out-of-domain point %d, batching %d, each fold %d, queries %d\n",
		p.LookupPoWBits, p.OODPoWBits, p.BatchPoWBits, f.CommitPoWBits, f.QueryPoWBits)
	fmt.Fprintf(w, "%s\n\n", r.Hiding)
	tables := output.NewTable(w, "TABLE", "NAME", "ROWS", "COLUMNS", "PREPROCESSED", "PERIODIC", "PUBLIC", "CONSTRAINTS", "DEGREE", "CHUNKS")
	lookups := output.NewTable(w, "TABLE", "LOOKUP", "BUS", "COLUMNS", "MESSAGES", "DEGREE")
	hasLookups := false
	for i, t := range r.Tables {
		rows := "any"
		if t.LogHeight != nil {
			rows = fmt.Sprintf("2^%d", *t.LogHeight)
		}
		if slices.Contains(assumed, i) {
			rows += " (assumed)"
		}
		tables.Row(i, t.Name, rows, t.Columns, t.Preprocessed, t.Periodic, t.Publics, t.Constraints, t.Degree, t.Chunks)
		for _, l := range t.Lookups {
			hasLookups = true
			lookups.Row(i, l.Kind, l.Bus, l.Columns, l.Messages, l.Degree)
		}
	}
	if err := tables.Flush(); err != nil || !hasLookups {
		return err
	}
	fmt.Fprintln(w)
	return lookups.Flush()
}

// print shows an inspection to a person.
func (r *inspection) print(e *cli.Env, s custom.Circuit) error {
	if err := r.Outline.print(e.Out, s, r.AssumedTables); err != nil {
		return err
	}
	fmt.Fprintf(e.Out, "\nFingerprint: %s\n", cmp.Or(r.Fingerprint, "unknown"))
	if r.StatementValues != nil {
		printCircuitStatement(e.Out, s, r.StatementValues)
	}
	fmt.Fprintln(e.Out)
	if len(r.AssumedTables) > 0 {
		fmt.Fprintln(e.Out, "The figures below are for the assumed heights. Pass --statement or --log-rows for your own heights.")
	}
	fmt.Fprintf(e.Out, "Security: %s\n", r.Soundness.Lines()[0])
	if r.ExpectedMS > 0 {
		took := time.Duration(r.ExpectedMS * float64(time.Millisecond))
		fmt.Fprintf(e.Out, "Expected time: about %s on %s with %s\n", twoDigits(took), r.Device, output.Count(r.Threads, "thread"))
	}
	fmt.Fprintf(e.Out, "Expected memory: %s\n", describeMemory(r.ExpectedBytes, r.FrugalBytes))
	fmt.Fprintf(e.Out, "Expected proof size: about %d KiB\n", (r.ProofBytes+1023)>>10)
	fmt.Fprintln(e.Out, r.Cluster)
	if h := r.Split; h != nil {
		fmt.Fprintf(e.Out, "Computed split: %d blocks, %.0f %% repeated work; each of 4 workers needs %d MiB, and each of 16 needs %d MiB\n",
			h.Blocks, 100*h.Repeated, engine.Mebibytes(h.BytesOf4), engine.Mebibytes(h.BytesOf16))
	}
	if err := r.Caller.print(e.Out); err != nil {
		return err
	}
	for _, warning := range r.Warnings {
		fmt.Fprintf(e.Out, "Warning: %s\n", warning)
	}
	findings.Print(e.Out, r.Report)
	return nil
}

// describeMemory names the memory of frugal mode only if that mode saves some.
func describeMemory(normalBytes, frugalBytes int64) string {
	normal, frugal := engine.Mebibytes(normalBytes), engine.Mebibytes(frugalBytes)
	if frugal < normal {
		return fmt.Sprintf("%d MiB, or %d MiB in frugal mode", normal, frugal)
	}
	return fmt.Sprintf("%d MiB", normal)
}

// twoDigits rounds an estimate to two significant digits.
func twoDigits(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 100 {
		unit *= 10
	}
	return d.Round(unit)
}
