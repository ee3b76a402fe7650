// Command hosttime measures the host's CPU time for proofs on the CUDA stand-in. The feed gate copies it into
// the source of a release, and builds it there.
//
// Its arguments are the file of a state witness and a chain ID. For each line of its input, it proves the
// witness on one thread, and prints the CPU time that it has used outside the stand-in, in nanoseconds.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"

	"rpp-node/prover/device"
	"rpp-node/prover/engine"
	"rpp-node/prover/family"
	"rpp-node/prover/gpu"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/merkle"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func main() {
	var hostTime func() int64
	must(0, driver.Bind("libcuda.so.1", map[string]any{"standInHostTime": &hostTime}))
	card, cpu, chain := must(gpu.Open("cuda")), device.NewCPU(1), must(strconv.ParseUint(os.Args[2], 10, 64))
	p := must(family.Prepare("state", must(os.ReadFile(os.Args[1]))))
	keys := &family.Keys{VK: must(derive.Verifying(p.Variant, must(soundness.ProfileByName("production")), merkle.Poseidon2, cpu))}
	keys.PK = must(derive.Proving(keys.VK, p.Variant.Circuit(), chain, cpu))
	spec, witness, err := p.Spec(keys.VK, chain)
	must(0, err)
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		began := hostTime()
		must(family.Make(keys, spec, witness, engine.Options{Device: cpu, Plan: shard.DefaultPlan(), Accelerator: card, KeepMemory: true})).File.Encode()
		if u := card.Usage(); u.Fallbacks > 0 {
			panic(u.Failure)
		}
		fmt.Println(hostTime() - began)
	}
}
