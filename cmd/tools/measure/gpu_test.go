package main

import (
	"testing"
	"time"
)

func TestOnlyProofsOfTheGPUCountAsAReplay(t *testing.T) {
	const output = "1.5 0.25 0.125 8812\n"
	if times, err := parseReplay(output, ""); err != nil || times["warm"] != 125*time.Millisecond {
		t.Errorf("the times are %v: %v", times, err)
	}
	if times, err := parseReplay(output, "rpp-p3: warning: the proof is made on the CPU\n"); err == nil {
		t.Errorf("a proof of the CPU gives the times %v", times)
	}
}
