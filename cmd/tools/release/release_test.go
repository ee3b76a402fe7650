package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
)

var sample = []file{
	{"share/man/man1/rpp-node.1", 0o644, []byte("page")},
	{"bin/rpp-node", 0o755, []byte("program")},
}

func TestArchiveIsTheSameInAnyOrder(t *testing.T) {
	r := release{version: "1.2.3", arch: "arm64", time: time.Unix(1e9, 0)}
	one, err := r.archive(sample)
	if err != nil {
		t.Fatal(err)
	}
	other := slices.Clone(sample)
	slices.Reverse(other)
	if two, err := r.archive(other); err != nil || !bytes.Equal(one, two) {
		t.Errorf("another order of files makes other bytes (%v)", err)
	}
	zip, err := gzip.NewReader(bytes.NewReader(one))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for in := tar.NewReader(zip); ; {
		h, err := in.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, strings.TrimPrefix(h.Name, "rpp-node-1.2.3-linux-arm64/"))
		if h.Uid != 0 || h.Gid != 0 || !h.ModTime.Equal(r.time) {
			t.Errorf("%s belongs to %d:%d, of %s", h.Name, h.Uid, h.Gid, h.ModTime)
		}
	}
	if want := []string{"", "bin/", "bin/rpp-node", "share/", "share/man/", "share/man/man1/", "share/man/man1/rpp-node.1"}; !slices.Equal(names, want) {
		t.Errorf("names %q, want %q", names, want)
	}
}

func TestDebianReadsThePackage(t *testing.T) {
	if _, err := exec.LookPath("dpkg-deb"); err != nil {
		testenv.SkipMissing(t, "dpkg-deb is not installed")
	}
	r := release{version: "1.2.3", arch: "amd64", time: time.Unix(1e9, 0), out: t.TempDir()}
	deb, err := r.deb(sample)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.write("a.deb", deb); err != nil {
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		"1.2.3\n":          {"--field", "a.deb", "Version"},
		"./usr/bin/rpp-no": {"--contents", "a.deb"},
	} {
		cmd := exec.Command("dpkg-deb", args...)
		cmd.Dir = filepath.Clean(r.out)
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Errorf("%v: %v\n%s", args, err, out)
		}
	}
}
