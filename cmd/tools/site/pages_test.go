package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestCollect(t *testing.T) {
	repository := fstest.MapFS{}
	for name, text := range map[string]string{
		"README.md":              "# Product\n",
		"docs/README.md":         "# Manual\n\n## Use\n\n| page | answers |\n|---|---|\n| [A](a.md), [B](configuration.md) | [How?](formats/one.md#how) |\n| [Formats](formats/README.md) | Bytes |\n",
		"docs/a.md":              "# Task\n\n[The loop](../code/loop.go), [`loop.go`](../code/loop.go), [tests](../code/README.md#tests), ![](images/a.png), `a[i](x)`\n\n```go\nb[0](../code/loop.go)\n```\n",
		"docs/configuration.md":  "# Settings\n\n```toml\n[store]\n# Use 0 = none.\nquota = 1\n# keep_audit = 2\n[log]\nlevel = 3\n```\n\nEnd\n",
		"docs/moved.md":          "# Moved\n",
		"docs/formats/README.md": "# Formats\n",
		"docs/formats/one.md":    "# One\n",
		"docs/images/a.png":      "picture",
		"code/README.md":         "# Code\n",
		"code/loop.go":           "package code\n",
	} {
		repository[name] = &fstest.MapFile{Data: []byte(text)}
	}
	files, err := collect(repository)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"SUMMARY.md": "[Overview](README.md)\n[Index](docs/README.md)\n\n# Use\n\n- [Task](docs/a.md)\n- [Settings](docs/configuration.md)\n" +
			"- [Formats](docs/formats/README.md)\n  - [One](docs/formats/one.md)\n\n# Beside the code\n\n- [Code](code/README.md)\n",
		"docs/a.md": "# Task\n\nThe loop (`code/loop.go`), `code/loop.go`, [tests](../code/README.md#tests), ![](images/a.png), `a[i](x)`\n\n```go\nb[0](../code/loop.go)\n```\n",
		"docs/configuration.md": "# Settings\n\n```toml\n[store]\n# Use 0 = none.\nquota = 1\n# keep_audit = 2\n[log]\nlevel = 3\n```\n\n" +
			"The full names of these settings are `log.level`, `store.keep_audit`, `store.quota`.\n\nEnd\n",
		"docs/images/a.png": "picture",
		"docs/moved.md":     "",
		"code/loop.go":      "",
	} {
		if got := string(files[name]); got != want {
			t.Errorf("%s is\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestAFolderWithOtherFilesIsRefused(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "notes.txt"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	err := build(fstest.MapFS{}, "mdbook", folder)
	if err == nil || !strings.Contains(err.Error(), "not an earlier site") {
		t.Fatalf("got %v, want a refusal", err)
	}
}
