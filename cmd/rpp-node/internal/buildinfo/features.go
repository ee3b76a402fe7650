package buildinfo

import (
	"errors"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"rpp-node/cmd/rpp-node/internal/exit"
)

// Tags of a build. A plain 'go build' has none of them and is the whole product. A release
// names what it has: under prod only what is named counts.
const (
	tagProd    = "prod"
	tagPlonky3 = "backend_plonky3"
	// tagMock is for the check of releases, which must fail on it. There is no mock: no prover
	// makes anything but proofs, and no verifier takes anything else.
	tagMock = "mock"
)

// Tags are the tags that Go has recorded in this program.
var Tags = sync.OnceValue(func() []string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			return strings.Split(s.Value, ",")
		}
	}
	return nil
})

// Features is what a build with these tags has, and its backends.
func Features(tags []string) (features, backends []string) {
	features, backends = []string{}, []string{} // in JSON a list, also when empty
	if slices.Contains(tags, tagPlonky3) || !slices.Contains(tags, tagProd) {
		features, backends = append(features, "backend-plonky3"), append(backends, "plonky3")
	}
	if slices.Contains(tags, tagProd) {
		features = append(features, "prod")
	}
	if slices.Contains(tags, tagMock) {
		features = append(features, "mock")
	}
	return features, backends
}

// ErrNoBackend is all that a build without a backend says.
var ErrNoBackend = exit.StartUpError(errors.New("this program was built without a proving backend: build it with -tags " + tagProd + "," + tagPlonky3 + ", or without tags"))

// NeedsBackend says whether a command does more than tell about the program.
func NeedsBackend(command string) bool {
	name, _, _ := strings.Cut(command, " ")
	return !slices.Contains([]string{"version", "help", "man", "completion", "complete"}, name)
}
