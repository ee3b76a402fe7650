package main

import (
	"os"
	"strings"
	"testing"
)

// buildingGo is a go command whose program prints the version that has built it. With $OFFLINE, it has only its own version.
const buildingGo = `#!/bin/sh
[ -z "$GOTOOLCHAIN" ] || [ -z "$OFFLINE" ] || exit 1
[ "$1" != build ] || { echo "echo '(abc, ${GOTOOLCHAIN:-go1.26.1}, linux)'" > bin/rpp-node && chmod +x bin/rpp-node; }
`

func TestInstallBuildsWithTheGoOfReleases(t *testing.T) {
	makefile, err := os.ReadFile("../../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	const sudo = "SUDO_USER=root "
	for line, want := range map[string]string{
		"make build && bin/rpp-node":                                        "go1.26.1,",
		"make install":                                                      "go1.26.10,",
		"make build && make install":                                        "go1.26.10,",
		"make build && " + sudo + "make install":                            "go1.26.10,",
		"OFFLINE=1 make install TOOLCHAIN=installed":                        "go1.26.1,",
		"! OFFLINE=1 make install":                                          "add TOOLCHAIN=installed",
		"make build TOOLCHAIN=pinned && OFFLINE=1 " + sudo + "make install": "go1.26.10,",
	} {
		c := newScratchClone(t, "build", "env")
		c.write("Makefile", string(makefile))
		c.write(".ci/go-version", "1.26.10\n")
		c.write(".ci/install", "#!/bin/sh\nbin/rpp-node\n")
		c.write("bin/go", buildingGo)
		if out, err := c.run("PATH=$PWD/bin:$PATH; " + line); err != nil || !strings.Contains(out, want) {
			t.Errorf("%s: %v, want %q in:\n%s", line, err, want, out)
		}
	}
}
