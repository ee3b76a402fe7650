package main

import (
	"slices"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv/paired"
)

func TestEachInterfaceIsDividedByTheSameCallOfPlonky3(t *testing.T) {
	times := map[string]paired.Times{}
	for i, r := range routes {
		times[r.name] = paired.Times{"first": time.Duration(i+1) * 4 * time.Second, "later": time.Duration(2*i+1) * time.Second}
	}
	samples := interfaceSamples(features[0], "large", times)
	for _, want := range []paired.Sample{
		{Name: "plain/large/first/plonky3", Value: 4}, {Name: "plain/large/first/crate", Value: 2}, {Name: "plain/large/later/cluster", Value: 11},
	} {
		if !slices.Contains(samples, want) {
			t.Errorf("%v lacks %v", samples, want)
		}
	}
}

func TestProgramMustTimeBothCalls(t *testing.T) {
	if times, err := parseCallTimes([]byte(`{"first": 0.5, "later": 0.25}`)); err != nil || times["later"] != 250*time.Millisecond {
		t.Errorf("got %v, %v", times, err)
	}
	if _, err := parseCallTimes([]byte(`{"first": 0.5}`)); err == nil {
		t.Error("a missing time is accepted")
	}
}
