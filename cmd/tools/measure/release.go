package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv/paired"
	"rpp-node/prover/usercircuit/shapetest"
)

// Many short pairs narrow an interval sooner than a few long pairs, so most proofs take about 0.2 s. These numbers find a
// slowdown of a fifth on a noisy machine, as TestSlowdownOfAFifthIsFound shows. See also plan.lastIfWorse.
const (
	releasePairs    = 20
	releaseMaxPairs = 160
)

// releaseMeasurements compare the commands of the subject with those of the base. Together they use both kinds of
// field, both hashes, one thread and all threads. Only one profile grinds much, because grinding dilutes the other work.
func releaseMeasurements() []measurement {
	hiding := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 3, LogArity: 2, Hides: true,
		Tables: []shapetest.Table{{LogRows: 11, Free: 30, Derived: 60, Terms: 2, Degree: 3, Lookups: 2}},
	}
	goldilocks := shapetest.Recursion{LogRows: 7, Queries: 25}
	large := local("release-large", "state/block-512 with the profile production, on all threads", familyProof("state", "block-512", "production"))
	large.Default, large.Pairs, large.MaxPairs = false, 12, 96
	return []measurement{
		local("release-transaction", "transaction/single with the profile production", familyProof("transaction", "single", "production", "--threads=1")),
		local("release-state", "state/block-4", familyProof("state", "block-4", "fast", "--threads=1")),
		local("release-pruning", "pruning/block-512 with Keccak trees", familyProof("pruning", "block-512", "fast", "--threads=1", "--hash=keccak")),
		local("release-uptime", "uptime/hour, shared by two processes", familyProof("uptime", "hour", "fast", "--threads=1", "--participants=2")),
		local("release-consensus", "consensus/validators-8", familyProof("consensus", "validators-8", "fast", "--threads=1")),
		local("release-circuit", "a user's circuit on all threads", circuitProof(sampleCircuit(14, 64))),
		local("release-hiding", "a hiding circuit with lookups and Keccak trees", circuitProof(shape(hiding.Files), "--threads=1")),
		local("release-goldilocks", "a small shape H, which hides and has preprocessed columns", circuitProof(shape(goldilocks.Files), "--threads=1")),
		clusterMeasurement(),
		tinyMeasurement(),
		startMeasurement(),
		large,
	}
}

// An input writes the files of a pair with the base program, which may not know a newer format. Both sides of a pair
// get the same files, so they also grind equally long.
type input func(s *session, base string, pair int) error

// These are the names of the inputs in the session's folder.
const (
	witnessFile = "witness.bin"
	circuitName = "mine"
)

func sampleWitness(family, variant string) input {
	return func(s *session, base string, pair int) error {
		// A sample replaces no other witness, and the base program may not know --overwrite.
		if err := os.RemoveAll(filepath.Join(s.dir, witnessFile)); err != nil {
			return err
		}
		return s.run(base, "witness", "sample", "--family", family, "--variant", variant, "--seed", strconv.Itoa(pair+1), "-o", witnessFile)
	}
}

func sampleCircuit(logRows, columns int) input {
	return func(s *session, base string, pair int) error {
		return s.run(base, "circuits", "sample", circuitName,
			"--log-rows", strconv.Itoa(logRows), "--columns", strconv.Itoa(columns), "--seed", strconv.Itoa(pair+1))
	}
}

// shape is an input that the program cannot write. It is the same for every pair, so it must not grind.
func shape(files func(testing.TB) (circuit, statement, traces []byte)) input {
	return func(s *session, _ string, _ int) error {
		stem := s.path(circuitName)
		if _, err := os.Stat(stem + ".traces"); err == nil {
			return nil
		}
		return writeCircuit(s.tb, stem, files)
	}
}

// A localProof is a command 'prove', and the command 'verify' for its proof.
type localProof struct {
	input         input
	prove, verify []string
}

func familyProof(family, variant, profile string, flags ...string) localProof {
	return localProof{
		input:  sampleWitness(family, variant),
		prove:  slices.Concat([]string{"prove", "--witness", witnessFile, "-o", "proof", "--profile", profile}, flags),
		verify: []string{"verify", "proof", "--profile", profile},
	}
}

func circuitProof(in input, flags ...string) localProof {
	return localProof{
		input:  in,
		prove:  slices.Concat([]string{"prove", circuitName}, flags),
		verify: []string{"verify", circuitName, "--security-floor=0"},
	}
}

func local(name, about string, proof localProof) measurement {
	return measurement{
		Name: name, About: about, Default: true, Pairs: releasePairs, MaxPairs: releaseMaxPairs, ofBase: true, sample: proof.sample,
		Figures: []figure{
			{Name: "prove", About: "time of the prover without grinding"},
			{Name: "wall", About: "wall time of the command 'prove'"},
			{Name: "cpu", About: "CPU time of the command 'prove'"},
			{Name: "verify", About: "time of the verifier"},
		},
	}
}

func (p localProof) sample(s *session, done, count int) ([]paired.Sample, error) {
	subject, base, err := s.programs()
	if err != nil {
		return nil, err
	}
	return s.alternate(done, count,
		func(pair int) error { return p.input(s, base, pair) },
		func() (paired.Times, error) { return p.run(s, subject) },
		func() (paired.Times, error) { return p.run(s, base) })
}

func (p localProof) run(s *session, program string) (paired.Times, error) {
	var result struct {
		ProveMS  float64            `json:"prove_ms"`
		VerifyMS float64            `json:"verify_ms"`
		StagesMS map[string]float64 `json:"stages_ms"`
	}
	proved, err := s.runJSON(&result, program, p.prove...)
	if err != nil {
		return nil, err
	}
	prove := fromMillis(result.ProveMS - result.StagesMS["grind"])
	if _, err := s.runJSON(&result, program, p.verify...); err != nil {
		return nil, err
	}
	return paired.Times{"prove": prove, "wall": proved.wall, "cpu": proved.cpu, "verify": fromMillis(result.VerifyMS)}, nil
}

func fromMillis(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }

func (s *session) programs() (subject, base string, err error) {
	if subject, err = s.subject(); err != nil {
		return "", "", err
	}
	base, err = s.base()
	return subject, base, err
}

// A side is one program's half of a pair.
type side func() (paired.Times, error)

// alternate runs pairs in the order A B B A.
func (s *session) alternate(done, count int, prepare func(pair int) error, subject, base side) ([]paired.Sample, error) {
	var samples []paired.Sample
	for pair := done; pair < done+count; pair++ {
		s.progress(pair)
		if err := prepare(pair); err != nil {
			return samples, err
		}
		order := []int{0, 1}
		if !paired.SubjectFirst(pair) {
			slices.Reverse(order)
		}
		var times [2]paired.Times
		for _, i := range order {
			var err error
			if times[i], err = []side{subject, base}[i](); err != nil {
				return samples, err
			}
			for name, duration := range times[i] {
				if duration <= 0 {
					return samples, fmt.Errorf("a program reported no time for %q", name)
				}
			}
		}
		samples = append(samples, paired.Samples(times[0], times[1])...)
	}
	return samples, nil
}
