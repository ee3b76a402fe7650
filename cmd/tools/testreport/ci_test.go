package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
)

// scratchClone is a directory that has copies of some scripts of .ci.
type scratchClone struct {
	t    *testing.T
	dir  string
	home string
}

func newScratchClone(t *testing.T, scripts ...string) scratchClone {
	for _, program := range []string{"git", "make"} {
		if _, err := exec.LookPath(program); err != nil {
			testenv.SkipMissing(t, "%s is not installed", program)
		}
	}
	c := scratchClone{t, t.TempDir(), t.TempDir()}
	for _, name := range scripts {
		text, err := os.ReadFile("../../../.ci/" + name)
		if err != nil {
			t.Fatal(err)
		}
		c.write(".ci/"+name, string(text))
	}
	return c
}

func (c scratchClone) write(name, text string) {
	c.t.Helper()
	path := filepath.Join(c.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		c.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		c.t.Fatal(err)
	}
}

// run runs a shell command, without the variables of the make that may have started the test.
func (c scratchClone) run(line string) (string, error) {
	command := exec.Command("bash", "-c", line)
	command.Dir = c.dir
	command.Env = []string{"PATH=" + os.Getenv("PATH"), "CARGO_TARGET_DIR=" + filepath.Join(c.dir, "target"), "HOME=" + c.home}
	out, err := command.CombinedOutput()
	return string(out), err
}

func (c scratchClone) mustRun(line string) {
	c.t.Helper()
	if out, err := c.run(line); err != nil {
		c.t.Fatalf("%s: %v\n%s", line, err, out)
	}
}

func (c scratchClone) commit() {
	c.t.Helper()
	c.mustRun("git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -qm test")
}

// A source file may get its earlier time back only if cargo's last build had the same content.
func TestCargoReusesOnlyABuildOfTheSameSources(t *testing.T) {
	const source = "prover/rust/lib.rs"
	const future = "touch -t 209901010000 "
	const fingerprints = "target/debug/build/crate/1b7a338a/fingerprint"
	for name, test := range map[string]struct {
		between, content string
		reused           bool
	}{
		"the same content":         {"true", "old", true},
		"after a failed command":   {"! .ci/mtimes false", "old", true},
		"other content":            {"true", "new", false},
		"written during a command": {".ci/mtimes " + future + source, "old", false},
		"after another build":      {"mkdir -p " + fingerprints + " && " + future + fingerprints + "/lib-crate", "old", false},
		"after a killed run":       {"! .ci/mtimes sh -c 'kill -9 $PPID'", "old", false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newScratchClone(t, "mtimes")
			timeInNewClone := func(content string) time.Time {
				c.write(source, content)
				c.mustRun("git init -q && git add prover && .ci/mtimes true")
				info, err := os.Stat(filepath.Join(c.dir, source))
				if err != nil {
					t.Fatal(err)
				}
				return info.ModTime()
			}
			first := timeInNewClone("old")
			c.mustRun(test.between)
			if second := timeInNewClone(test.content); second.After(first) == test.reused {
				t.Errorf("the file's time was %v and is %v", first, second)
			}
		})
	}
}

func TestCargoIgnoresAnotherClonesBuildDuringARun(t *testing.T) {
	sysroot, err := exec.Command("rustc", "--print", "sysroot").Output()
	if err != nil {
		testenv.SkipMissing(t, "Rust is not installed")
	}
	c := newScratchClone(t, "mtimes")
	for folder, text := range map[string]string{"prover/rust": "ours", "other": "theirs"} {
		c.write(folder+"/Cargo.toml", "[package]\nname = \"program\"\nedition = \"2024\"\n")
		c.write(folder+"/src/main.rs", `fn main() { print!("`+text+`"); }`)
	}
	c.mustRun("git init -q && git add prover")
	// The scratch clone's home has no settings for rustup.
	path := "PATH=" + strings.TrimSpace(string(sysroot)) + "/bin:$PATH "
	const ours = "cargo run -q --manifest-path prover/rust/Cargo.toml"
	const theirs = "touch other/src/main.rs && env -u RUSTC_WORKSPACE_WRAPPER cargo build -q --manifest-path other/Cargo.toml"
	c.mustRun(path + ".ci/mtimes sh -c '" + ours + " && " + theirs + "'")
	if out, err := c.run(path + ".ci/mtimes " + ours); out != "ours" {
		t.Errorf("the program printed %q: %v", out, err)
	}
}
