// Command gen compiles the GPU kernels to PTX. Its output depends on the version of clang.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	goldilocks "rpp-node/prover/gpu/internal/goldilocks/steps"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/gpu/internal/steps"
	"rpp-node/prover/internal/parallel"
)

const clang = "clang-22"

// The target sm_60 is the Pascal generation (P100). A driver compiles the PTX for every later GPU.
var flags = strings.Fields(`-DNV --target=nvptx64-nvidia-cuda -march=sm_60 -Xclang -target-feature -Xclang +ptx64
	-x cl -cl-std=CL1.2 -O3 -Wall -Wno-unused-function -Wno-unused-variable -Werror -fno-verbose-asm -S -o - -`)

func main() {
	all := steps.Programs()
	all = append(all, slices.DeleteFunc(goldilocks.Programs(), func(p source.Program) bool { return slices.Contains(all, p) })...)
	parallel.Each(len(all), func(i int) {
		if err := compile(all[i]); err != nil {
			panic(fmt.Sprintf("%s (needs %s): %v", all[i].Name(), clang, err))
		}
	})
}

func compile(p source.Program) error {
	text := p.Text()
	c := exec.Command(clang, flags...)
	c.Stdin, c.Stderr = strings.NewReader(text), os.Stderr
	ptx, err := c.Output()
	if err != nil {
		return err
	}
	return os.WriteFile("ptx/"+p.Name()+".ptx", append([]byte(source.Stamp(text)), ptx...), 0o644)
}
