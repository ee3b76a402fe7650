package incident

import (
	"slices"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/definition/spec"
)

func TestWitnessesAreComparedWithinOneVariant(t *testing.T) {
	job := func(family, variant string, circuit byte, size uint64) *rppv1.Job {
		return &rppv1.Job{WitnessBytes: size, Spec: &rppv1.Spec{Family: family, Variant: variant, KeyFingerprint: slices.Repeat([]byte{circuit}, 32)}}
	}
	r := latencyReport{Variants: variantsOf([]*rppv1.Job{
		job("pruning", "block-512", 1, 9000), job("pruning", "block-16", 2, 300),
		job(spec.Registered, "", 3, 9000), job(spec.Registered, "", 4, 300),
		job("state", "small", 5, 600), job("state", "small", 5, 300),
	})}
	r.find(nil)
	if want := []string{"witnesses of state/small have grown from 300 to 600 bytes"}; !slices.Equal(r.Findings, want) {
		t.Errorf("%q, want %q", r.Findings, want)
	}
}

func TestACPUIsNotSlowBesideGPUs(t *testing.T) {
	device := func(name, kind string, rate float64) *rppv1.Device {
		return &rppv1.Device{Name: name, Kind: kind, Rates: map[string]float64{"pruning": rate}}
	}
	r := latencyReport{Devices: devicesOf([]*rppv1.Member{{Devices: []*rppv1.Device{
		device("cpu", "cpu-avx2", 1), device("good", "cuda:0", 50), device("fine", "cuda:1", 50), device("slow", "cuda:2", 10),
	}}})}
	r.find(nil)
	if len(r.Findings) != 1 || !strings.HasPrefix(r.Findings[0], "slow runs at 20 %") {
		t.Errorf("%q, want only the slow GPU", r.Findings)
	}
}

// Devices that are all equally slow do not stand out by their speed.
func TestAShortageOfCPUTimeIsFound(t *testing.T) {
	r := latencyReport{Nodes: []nodeLatency{
		{Node: "busy", LoadPerCore: 1.1, ProofCores: 14}, {Node: "old"}, {Node: "one-thread", LoadPerCore: 0.1, ProofCores: 0.97},
		{Node: "quota", LoadPerCore: 0.1, ProofCores: 0.1}, {Node: "voter", LoadPerCore: 8},
	}}
	r.find(nil)
	if len(r.Findings) != 2 || !strings.HasPrefix(r.Findings[0], "quota is short of CPU time: its latest proofs got only 10 % of one core;") ||
		!strings.HasPrefix(r.Findings[1], "voter is short of CPU time: its machine has a load of 8.0 for each core;") {
		t.Errorf("%q, want the nodes quota and voter", r.Findings)
	}
}
