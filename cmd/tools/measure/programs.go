package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// releasesPage lists the releases from oldest to newest.
const releasesPage = "docs/reference/compatibility.md"

var releaseItem = regexp.MustCompile("(?m)^- `([0-9a-f]{7,40})`")

func lastRelease(page string) (string, error) {
	_, section, _ := strings.Cut(page, "\n## Releases\n")
	section, _, _ = strings.Cut(section, "\n## ")
	items := releaseItem.FindAllStringSubmatch(section, -1)
	if len(items) == 0 {
		return "", fmt.Errorf("%s lists no release; name a commit with --base", releasesPage)
	}
	return items[len(items)-1][1], nil
}

// goCommand runs Go with the build flags of the given source tree. It drops the caller's flags, through which
// 'make' would give today's flags to an earlier release, and so hide a change that made all builds slower.
func (s *session) goCommand(tree string, args ...string) *exec.Cmd {
	const script = `unset GOFLAGS; export CGO_ENABLED=0; [ ! -f .ci/env ] || . ./.ci/env; exec go "$@"`
	cmd := s.command("sh", append([]string{"-c", script, "go"}, args...)...)
	cmd.Dir = tree
	return cmd
}

func (s *session) git(args ...string) *exec.Cmd {
	cmd := s.command("git", args...)
	cmd.Dir = s.root
	return cmd
}

// isProgram reports whether the argument of --base or --subject is a file. Otherwise it is a commit.
func isProgram(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

// install puts a program at the target. The name is that of a file or a commit, or empty for the working tree.
// Both programs are copied in the same way, so that neither gains from its file system.
func (s *session) install(name, target string) error {
	program := name
	var err error
	switch {
	case name == "":
		program = s.path("rpp-node")
		err = s.build(s.root, program)
	case !isProgram(name):
		program, err = s.buildCommit(name)
	}
	if err != nil {
		return err
	}
	content, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(target), 0o700); err != nil {
		return err
	}
	return writeByPages(target, content)
}

// writeByPages writes a program one page at a time. After a larger write, Linux caches the file in large blocks where
// it can, and maps whole blocks. That adds over 10 MiB to the peak memory of a small proof, and can differ between two copies.
func writeByPages(path string, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o700)
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(content, os.Getpagesize()) {
		if _, err = file.Write(chunk); err != nil {
			break
		}
	}
	return errors.Join(err, file.Close())
}

func (s *session) build(tree, program string) error {
	if _, err := timed(s.goCommand(tree, "build", "-buildvcs=false", "-o", program, "./cmd/rpp-node")); err != nil {
		return fmt.Errorf("build the program: %w", err)
	}
	return nil
}

// cache returns the folder of the files that later runs can use.
func (s *session) cache() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = s.dir // A user without a home has the files made in every run.
	}
	cache = filepath.Join(cache, "rpp-node", "measure")
	return cache, os.MkdirAll(cache, 0o700)
}

// buildCommit returns the program of a commit from the user's cache, and builds it if necessary.
func (s *session) buildCommit(name string) (string, error) {
	commit, err := line(s.git("rev-parse", "--verify", "--end-of-options", name+"^{commit}"))
	if err != nil {
		return "", fmt.Errorf("%s is neither a file nor a commit; in a shallow clone, run 'git fetch --unshallow'", name)
	}
	toolchain, err := line(s.goCommand(s.root, "env", "GOVERSION", "GOOS", "GOARCH", "GOAMD64", "GOARM64", "GOEXPERIMENT"))
	if err != nil {
		return "", err
	}
	cache, err := s.cache()
	if err != nil {
		return "", err
	}
	program := filepath.Join(cache, fmt.Sprintf("%s-%.4x", commit, sha256.Sum256([]byte(toolchain))))
	if isProgram(program) {
		return program, nil
	}
	tree := s.path("source")
	if err := s.checkOut(commit, tree); err != nil {
		return "", err
	}
	// The rename keeps an interrupted build out of the cache.
	partial := fmt.Sprintf("%s.%d", program, os.Getpid())
	defer os.Remove(partial)
	if err := s.build(tree, partial); err != nil {
		return "", err
	}
	return program, os.Rename(partial, program)
}

// checkOut copies the files of a commit through an index of its own, so the repository stays as it is.
func (s *session) checkOut(commit, tree string) error {
	for _, args := range [][]string{{"read-tree", commit}, {"checkout-index", "--all", "--prefix", tree + "/"}} {
		cmd := s.git(args...)
		cmd.Env = append(os.Environ(), "GIT_INDEX_FILE="+s.path("index"))
		if _, err := timed(cmd); err != nil {
			return err
		}
	}
	return nil
}

// changedSuffix follows the revision of a working tree with uncommitted changes.
const changedSuffix = "+changes"

// revision names the working tree. Changes to Markdown files do not count, so tables can be written in several runs.
func (s *session) revision() (string, error) {
	commit, err := line(s.git("rev-parse", "--short=8", "HEAD"))
	if err != nil {
		return "", err
	}
	status, err := line(s.git("status", "--porcelain"))
	isSource := func(entry string) bool { return !strings.HasSuffix(entry, ".md") }
	if status != "" && slices.ContainsFunc(strings.Split(status, "\n"), isSource) {
		commit += changedSuffix
	}
	return commit, err
}
