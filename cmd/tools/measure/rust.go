package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"rpp-node/prover/platform/testenv/paired"
)

// A rustRun is one call of scripts/compare_rust.sh, which times the crate and Plonky3 for one shape.
type rustRun struct {
	build, call, shape string
	suite              string // empty for a project, which has only one suite
	threads            int
	// ratio and base name the samples of the ratio and of Plonky3's time.
	ratio, base string
}

func rustMeasurements() []measurement { return []measurement{rustLarge(), rustProjects()} }

func rustLarge() measurement {
	var runs []rustRun
	var figures []figure
	for _, row := range []struct {
		title, shape, poseidon2 string
		threads                 int
	}{
		{"Poseidon2 AIR, 2^15 × 1,312", "poseidon2-15", "poseidon2", 1},
		{"Poseidon2 AIR, 2^15 × 1,312", "poseidon2-15", "poseidon2", 2},
		{"Keccak AIR, 2^14 × 2,633", "keccak-f-14", "poseidon2", 1},
		{"Keccak AIR, 2^14 × 2,633", "keccak-f-14", "poseidon2", 2},
		{"2^17 × 50, 8 messages", "cubic-17x50", "poseidon2", 1},
		{"2^14 × 261, blow-up 16", "cubic-14x261", "poseidon2", 1},
		{"2^16 × 64, blow-up 8", "cubic-16x64", "poseidon2", 1},
		{"2^20 × 4", "cubic-20x4", "poseidon2", 1},
		{"hiding, 2^14 × 261, blow-up 16", "hiding-14x261", "poseidon2-w16", 1},
		{"Goldilocks, 2^16 × 64, blow-up 8", "gl-16x64", "poseidon2-w8", 1},
		{"Goldilocks, hiding, 2^15 × 50 with lookups", "gl-hiding-15x50", "poseidon2-w8", 1},
	} {
		name := fmt.Sprintf("%s/%d", row.shape, row.threads)
		place := cell{Table: "rust-large", Row: fmt.Sprintf("%s | %d", row.title, row.threads), Column: "Plonky3, s", Range: true}
		figures = append(figures, figure{Name: name + paired.BaseSuffix, About: "time of Plonky3 with either hash", Unit: seconds, Worse: neither, Cell: place})
		for _, hash := range []struct{ column, suite string }{{"Poseidon2", row.poseidon2}, {"Keccak", "keccak"}} {
			run := rustRun{"tuned", "warm", row.shape, hash.suite, row.threads, name + "/" + hash.suite, name + paired.BaseSuffix}
			runs = append(runs, run)
			figures = append(figures, run.figure(cell{Table: place.Table, Row: place.Row, Column: hash.column}))
		}
	}
	return rustMeasurement("rust-large", "warm calls of the Rust crate for large proofs, beside Plonky3", runs, figures)
}

func rustProjects() measurement {
	var runs []rustRun
	var figures []figure
	for _, shape := range []string{"ten-tables", "lookups-14x50", "rounds-13x164", "rounds-10x11920", "masked-9x3086", "masked-8x343", "masked-7x261"} {
		column := func(heading string) cell {
			return cell{Table: "rust-projects", Row: "`" + shape + "`", Column: heading}
		}
		figures = append(figures, figure{
			Name: shape + "/tuned/1" + paired.BaseSuffix, About: "time of Plonky3", Unit: seconds, Worse: neither, Cell: column("Plonky3 tuned, s"),
		})
		for _, build := range []string{"tuned", "default"} {
			for i, heading := range []string{build, build + ", two threads"} {
				name := fmt.Sprintf("%s/%s/%d", shape, build, i+1)
				run := rustRun{build, "first", shape, "", i + 1, name, name + paired.BaseSuffix}
				runs = append(runs, run)
				figures = append(figures, run.figure(column(heading)))
			}
		}
	}
	return rustMeasurement("rust-projects", "first calls of the Rust crate for the shapes of public projects, beside Plonky3", runs, figures)
}

func (r rustRun) figure(place cell) figure {
	return figure{Name: r.ratio, About: "time of the crate ÷ Plonky3", Cell: place}
}

func rustMeasurement(name, about string, runs []rustRun, figures []figure) measurement {
	sample := func(s *session, done, count int) ([]paired.Sample, error) {
		// These builds use all cores, whereas a later run may be pinned to one core.
		for _, build := range []string{"tuned", "default"} {
			if !slices.ContainsFunc(runs, func(r rustRun) bool { return r.build == build }) {
				continue
			}
			if err := s.run(s.rustScript(), "build", "--build", build); err != nil {
				return nil, err
			}
		}
		return s.repeat(done, count, func(engine string) ([]paired.Sample, error) {
			var samples []paired.Sample
			var failures []error
			for _, run := range runs {
				more, err := run.sample(s, engine)
				samples, failures = append(samples, more...), append(failures, err)
			}
			return samples, errors.Join(failures...)
		})
	}
	return measurement{Name: name, About: about, Needs: []string{needLinux, "cargo", "taskset"}, Pairs: minSamples, MaxPairs: 6, Figures: figures, sample: sample}
}

func (s *session) rustScript() string { return filepath.Join(s.root, "scripts", "compare_rust.sh") }

// sample runs the order A B B A once. The script repeats it for a shape that takes less than half a second.
func (r rustRun) sample(s *session, engine string) ([]paired.Sample, error) {
	args := []string{s.rustScript(), "time", "--pairs", "2", "--build", r.build, "--call", r.call, "--shapes", r.shape}
	if r.suite != "" {
		args = append(args, "--suites", r.suite)
	}
	if r.threads == 1 { // On a second core, the engine would work beside its caller.
		core, err := allowedCore()
		if err != nil {
			return nil, err
		}
		args = append([]string{"taskset", "-c", core}, args...)
	}
	cmd := s.command(args[0], args[1:]...)
	cmd.Env = append(os.Environ(), "RPP_NODE="+engine, fmt.Sprint("RAYON_NUM_THREADS=", r.threads))
	// The script also fails if a ratio exceeds a bound of its own, but then it has printed that ratio.
	out, runErr := timed(cmd)
	samples, err := r.parse(string(out.stdout))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", r.ratio, err), runErr)
	}
	return samples, nil
}

// parse reads the shape's row from the table that the speed program prints.
func (r rustRun) parse(output string) ([]paired.Sample, error) {
	var headings []string
	for text := range strings.Lines(output) {
		cells := splitRow(text)
		if slices.Contains(cells, "upstream ms") {
			headings = cells
		}
		if len(cells) == 0 || len(cells) != len(headings) {
			continue
		}
		row := map[string]string{}
		for i, heading := range headings {
			row[heading] = cells[i]
		}
		if row["shape"] != r.shape || row["suite"] != cmp.Or(r.suite, row["suite"]) {
			continue
		}
		if row["prover"] == "fallback" {
			return nil, errors.New("the engine failed, so Plonky3 made the crate's proof")
		}
		ours, oursErr := strconv.ParseFloat(row["ours ms"], 64)
		upstream, upstreamErr := strconv.ParseFloat(row["upstream ms"], 64)
		if oursErr != nil || upstreamErr != nil || ours <= 0 || upstream <= 0 {
			return nil, fmt.Errorf("the row %q lacks a time", strings.TrimSpace(text))
		}
		return []paired.Sample{{Name: r.ratio, Value: ours / upstream}, {Name: r.base, Value: upstream / 1000}}, nil
	}
	return nil, errors.New("the speed program printed no row for the shape")
}

var allowedCores = regexp.MustCompile(`Cpus_allowed_list:\s*(\d+)`)

// allowedCore returns the first core that this process may use.
func allowedCore() (string, error) {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return "", err
	}
	if match := allowedCores.FindSubmatch(status); match != nil {
		return string(match[1]), nil
	}
	return "0", nil
}
