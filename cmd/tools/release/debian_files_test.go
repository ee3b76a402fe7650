package main

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestFilesFollowDebianPolicy(t *testing.T) {
	apache, err := os.ReadFile(filepath.Join("..", "..", "..", "LICENSE"))
	if err != nil {
		t.Fatal(err)
	}
	notices := copyright([]module{
		{path: "a", texts: []string{string(apache) + "Copyright A"}},
		{path: "b", texts: []string{"MIT License, Copyright B"}},
		{path: "c", texts: []string{string(apache) + "Copyright C"}},
	})
	r := release{version: "1.2.3", time: time.Unix(1e9, 0).UTC()}
	files, err := r.debianFiles(append([]file{{copyrightFile, 0o644, notices}}, sample...))
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for _, f := range files {
		if strings.HasSuffix(f.name, ".gz") {
			z, err := gzip.NewReader(bytes.NewReader(f.data))
			if err == nil {
				f.data, err = io.ReadAll(z)
			}
			if err != nil {
				t.Fatalf("%s: %v", f.name, err)
			}
		}
		texts[f.name] = string(f.data)
	}
	for name, wanted := range map[string][]string{
		"bin/rpp-node":                    {"program"},
		"share/man/man1/rpp-node.1.gz":    {"page"},
		"share/doc/rpp-node/changelog.gz": {"rpp-node (1.2.3) ", "Sun, 09 Sep 2001 01:46:40 +0000"},
		copyrightFile:                     {"Copyright A", "MIT License, Copyright B", "Copyright C"},
	} {
		for _, want := range wanted {
			if !strings.Contains(texts[name], want) {
				t.Errorf("%s lacks %q", name, want)
			}
		}
	}
	if strings.Contains(texts[copyrightFile], "TERMS AND CONDITIONS") {
		t.Error("the copyright file repeats the Apache License")
	}
}
