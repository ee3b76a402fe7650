// Command gen compiles the GPU kernels to PTX. Its output depends on the version of clang.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"

	"rpp-node/prover/gpu/internal/source"
)

const clang = "clang-15"

// The target sm_60 is the Pascal generation (P100). A driver compiles the PTX for every later GPU.
var flags = strings.Fields(`-DNV --target=nvptx64-nvidia-cuda -march=sm_60 -Xclang -target-feature -Xclang +ptx64
	-x cl -cl-std=CL1.2 -O3 -Wall -Wno-unused-function -Werror -fno-verbose-asm -S -o - -`)

func main() {
	for _, p := range source.Programs() {
		if err := compile(p); err != nil {
			panic(fmt.Sprintf("%s (needs %s): %v", p.Name(), clang, err))
		}
	}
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
