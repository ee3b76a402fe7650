package main

import "strings"

// packages lists the packages below prover that depend on the width of an element.
var packages = []string{
	"air",
	"air/packet",
	"definition",
	"definition/format06",
	"engine",
	"engine/capability",
	"engine/device",
	"engine/gpusize",
	"engine/mask",
	"engine/ntt",
	"engine/shard",
	"engine/shard/divided",
	"engine/shard/sampling",
	"engine/split",
	"engine/stark",
	"engine/stark/footprint",
	"field",
	"gpu/internal/steps",
	"key",
	"lookup",
	"matrix",
	"merkle",
	"merkle/tree",
	"poseidon2",
	"system",
	"system/challenger",
	"system/challenger/separator",
	"system/codec",
	"system/fri",
	"system/verifier",
	"usercircuit/custom",
	"usercircuit/custom/internal/estimate",
	"usercircuit/lint",
	"usercircuit/registered",
}

// copyOf returns the path below prover of a package's copy. The copy of the GPU's steps stays in the GPU's internal
// folder, because it could not import its neighbours from anywhere else.
func copyOf(name string) string {
	if rest, ok := strings.CutPrefix(name, "gpu/internal/"); ok {
		return "gpu/internal/goldilocks/" + rest
	}
	return "goldilocks/" + name
}
