package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"rpp-node/prover/platform/testenv/paired"
)

// This file times the crate with a GPU that takes no time: the stand-in for NVIDIA's driver replays the results that it
// has recorded for the same calls.

// replayedCalls names the calls of one process. The second call pins the memory that later calls reuse.
var replayedCalls = []string{"first", "second", "warm"}

// A hostShape is a cell of the Rust program 'speed'.
type hostShape struct {
	name, title, shape, suite string
	aim                       float64 // 0 for none
}

func gpuHostMeasurements() (list []measurement) {
	for _, h := range []hostShape{
		{"keccak", "Keccak AIR, 2^15 × 2,633", "keccak-w16+2", "poseidon2-w16", 0.5},
		{"narrow", "2^16 × 64, blow-up 8", "cubic-16x64", "poseidon2-w16", 0.65},
		{"lookups", "2^17 × 50 with lookups", "cubic-17x50", "poseidon2-w16", 0.65},
		{"batch", "six tables with lookups, up to 2^17 × 80", "recursion-17x80", "poseidon2-w16", 0.65},
		{"hiding", "hiding, 2^14 × 261, Keccak trees", "hiding-14x261", "keccak", 0},
	} {
		list = append(list, measurement{
			Name: "gpu-host-" + h.name, About: "calls of the crate with a GPU that takes no time: " + h.title,
			Needs: []string{needLinux, "cargo", "cc"}, Pairs: 10, MaxPairs: 40, ofBase: true, sample: h.sample,
			Figures: []figure{
				{Name: "warm", About: "time of the third call", Aim: h.aim, OfMachine: true, Cell: cellOf("gpu-host", h.title, "÷ the last release")},
				{Name: "warm" + paired.SubjectSuffix, About: "that time for the subject", Unit: milliseconds, Cell: cellOf("gpu-host", h.title, "ms")},
				{Name: "warm" + paired.BaseSuffix, About: "the same for the base", Unit: milliseconds, Worse: neither},
				{Name: "second", About: "time of the second call", Worse: neither},
				{Name: "first", About: "time of the first call", Worse: neither},
			},
		})
	}
	return list
}

// A replay is one release's half of the measurement.
type replay struct {
	hostShape
	s                     *session
	engine, program, tape string
}

func (h hostShape) sample(s *session, done, count int) ([]paired.Sample, error) {
	subject, base, err := s.programs()
	if err != nil {
		return nil, err
	}
	if _, err := timed(s.goCommand(s.root, "run", "./cmd/tools/standin", s.path("standin"))); err != nil {
		return nil, err
	}
	ours, err := h.newReplay(s, "subject", s.subjectName, subject)
	if err != nil {
		return nil, err
	}
	theirs, err := h.newReplay(s, "base", s.baseName, base)
	if err != nil {
		return nil, err
	}
	if err := record(ours, theirs); err != nil {
		return nil, err
	}
	return s.alternate(done, count, func(int) error { return nil }, ours.time, theirs.time)
}

// newReplay builds the program with the crate of a commit. Any other engine gets the working tree's crate.
func (h hostShape) newReplay(s *session, role, name, engine string) (replay, error) {
	args := []string{"build"}
	if name != "" && !isProgram(name) {
		args = append(args, "--crate", name)
	}
	program, err := line(s.command(s.rustScript(), args...))
	if err != nil {
		return replay{}, err
	}
	cache, err := s.cache()
	return replay{h, s, engine, program, filepath.Join(cache, fmt.Sprintf("%s-%s.tape", h.name, role))}, err
}

// record renews the tapes that cannot be replayed, side by side. The stand-in takes minutes for each.
func record(replays ...replay) error {
	errs := make([]error, len(replays))
	var recordings sync.WaitGroup
	for i, r := range replays {
		if _, err := r.time(); err != nil {
			r.s.say("recording " + filepath.Base(r.tape))
			run := r.prepare("RECORD")
			recordings.Go(func() { _, errs[i] = run() })
		}
	}
	recordings.Wait()
	return errors.Join(errs...)
}

func (r replay) time() (paired.Times, error) { return r.prepare("REPLAY")() }

// prepare returns a function that runs the calls in a new process, and does not use the session.
func (r replay) prepare(mode string) func() (paired.Times, error) {
	later := strconv.Itoa(len(replayedCalls) - 1)
	cmd := r.s.command(r.program, "calls-of-one-prover", "--side", "ours", "--shapes", r.shape, "--suites", r.suite, "--calls", later)
	library := r.s.path("standin")
	cmd.Env = append(os.Environ(), mode+"="+r.tape, "RPP_NODE="+r.engine, "RPP_GPU=cuda:0", "RPP_FALLBACK=off",
		"LD_LIBRARY_PATH="+library, "LD_PRELOAD="+filepath.Join(library, "libcuda.so.1"))
	var warnings bytes.Buffer
	cmd.Stderr = &warnings
	return func() (paired.Times, error) {
		out, err := timed(cmd)
		if err != nil {
			return nil, err
		}
		return parseReplay(string(out.stdout), warnings.String())
	}
}

// parseReplay reads the seconds of each call. Only a warning shows that the CPU has stood in for the GPU of release 0.9.0.
func parseReplay(output, warnings string) (paired.Times, error) {
	words := strings.Fields(output)
	if warnings != "" || len(words) < len(replayedCalls) {
		return nil, fmt.Errorf("the GPU has not made every proof: %s", lastLine(warnings))
	}
	times := paired.Times{}
	for i, call := range replayedCalls {
		seconds, err := strconv.ParseFloat(words[i], 64)
		if err != nil {
			return nil, err
		}
		times[call] = fromMillis(1000 * seconds)
	}
	return times, nil
}
