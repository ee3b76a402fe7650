package gpuremedy

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestEachRemedyIsInItsMessageAndInTheRunbook(t *testing.T) {
	runbook, err := os.ReadFile("../../../docs/runbook.md")
	if err != nil {
		t.Fatal(err)
	}
	// A node's report has 512 bytes, and names the GPU before the message.
	const messageBytesMax = 320
	for code, a := range byCode {
		message := Describe(code, "CUDA_ERROR_COMPAT_NOT_SUPPORTED_ON_DEVICE", "starting")
		if !strings.HasSuffix(message, a.action) || For("cuda:0: "+message) != a.action || len(message) > messageBytesMax {
			t.Errorf("the message has %d bytes: %s", len(message), message)
		}
		if !strings.Contains(string(runbook), fmt.Sprintf("\n| %d |", code)) {
			t.Errorf("the runbook has no row for error %d", code)
		}
	}
}

func TestOtherErrorsHaveNoRemedy(t *testing.T) {
	for _, text := range []string{"", "OpenCL error 100 while starting", Describe(700, "CUDA_ERROR_ILLEGAL_ADDRESS", "launching")} {
		if got := For(text); got != "" {
			t.Errorf("%q has the remedy %q", text, got)
		}
	}
}
