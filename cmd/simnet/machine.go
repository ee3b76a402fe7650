package main

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"

	"rpp-node/cluster/process/rusage"
	"rpp-node/cmd/simnet/internal/scenario"
)

// missing says what this machine lacks of what a scenario wants.
func missing(r scenario.Resources) (lacking []string) {
	if n := runtime.GOMAXPROCS(0); n < r.CPUs {
		lacking = append(lacking, fmt.Sprintf("%d CPUs (this machine has %d)", r.CPUs, n))
	}
	total, err := rusage.MachineBytes()
	if err != nil {
		return lacking
	}
	if gb := float64(total) / 1e9; gb < r.MemoryGB {
		lacking = append(lacking, fmt.Sprintf("%g GB of memory (this machine has %.1f)", r.MemoryGB, gb))
	}
	return lacking
}

func sentence(lacking []string) string {
	return "the scenario requires " + strings.Join(lacking, ", and ")
}

// readFile reads a file of at most limit bytes.
func readFile(name string, limit int64) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && int64(len(b)) > limit {
		err = fmt.Errorf("%s: the file has more than %d bytes", name, limit)
	}
	return b, err
}
