package buildinfo

import (
	"fmt"
	"io"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/zeebo/blake3"

	"rpp-node/cmd/rpp-node/internal/host"
)

// UpstreamCommit is the Plonky3 that proofs are equal to.
const UpstreamCommit = "5dc50e51436a811c62443e336f766015fecc9217"

// Version is the version number of this program. It must be higher than the number of every
// earlier release; docs/reference/compatibility.md lists them.
const Version = "0.10.0"

// ID names the program's code: nodes of equal builds make equal proofs. It is the
// commit, or, if that does not say it all, a digest of the program itself.
var ID = sync.OnceValue(func() string {
	if r := Revision(); r != "unknown" && !strings.HasSuffix(r, changed) {
		return r
	}
	self, err := host.OpenProgram()
	if err != nil {
		return "unknown"
	}
	defer self.Close()
	h := blake3.New()
	if _, err := io.Copy(h, self); err != nil {
		return "unknown"
	}
	return fmt.Sprintf("program-%x", h.Sum(nil)[:16])
})

// changed marks a revision that is not all that was built from.
const changed = "+changes"

// commit is the revision that 'make build' sets through the linker.
var commit string

// Revision is the commit that the binary was built from, if the build recorded it.
func Revision() string {
	if commit != "" {
		return commit
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	rev, dirty := "unknown", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			rev = s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = changed
		}
	}
	return rev + dirty
}
