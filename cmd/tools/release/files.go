package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A file of the release, by its name below the prefix.
type file struct {
	name string
	mode fs.FileMode
	data []byte
}

// readTree reads every file below a folder.
func readTree(dir string) ([]file, error) {
	var files []file
	err := filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		if !d.Type().IsRegular() {
			return fmt.Errorf("%s is not a regular file", name)
		}
		data, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		short, err := filepath.Rel(dir, name)
		if err != nil {
			return err
		}
		short = filepath.ToSlash(short)
		f := file{name: short, mode: 0o644, data: data}
		if strings.HasPrefix(short, "bin/") { // whatever the umask of who builds
			f.mode = 0o755
		}
		files = append(files, f)
		return nil
	})
	return files, err
}

// tarball packs files, each under its name behind a prefix, and the folders that they lie in.
func tarball(files []file, prefix string, at time.Time) ([]byte, error) {
	var packed bytes.Buffer
	zip, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	w := tar.NewWriter(zip)
	add := func(kind byte, name string, mode fs.FileMode, data []byte) error {
		h := tar.Header{
			Typeflag: kind, Name: prefix + name, Mode: int64(mode), Size: int64(len(data)), ModTime: at, Uname: "root", Gname: "root", Format: tar.FormatGNU,
		}
		if err := w.WriteHeader(&h); err != nil {
			return err
		}
		_, err := w.Write(data)
		return err
	}
	made := map[string]bool{}
	for _, f := range slices.SortedFunc(slices.Values(files), func(a, b file) int { return strings.Compare(a.name, b.name) }) {
		for _, dir := range parents(f.name) {
			if !made[dir] {
				made[dir] = true
				if err := add(tar.TypeDir, dir, 0o755, nil); err != nil {
					return nil, err
				}
			}
		}
		if err := add(tar.TypeReg, f.name, f.mode, f.data); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	err = zip.Close()
	return packed.Bytes(), err
}

// parents are the folders that a file lies in, the topmost first: that of the prefix.
func parents(name string) []string {
	dirs := []string{""}
	for i, c := range name {
		if c == '/' {
			dirs = append(dirs, name[:i+1])
		}
	}
	return dirs
}

// archive is for any system: unpacked over a prefix it is installed.
func (r *release) archive(files []file) ([]byte, error) {
	return tarball(files, r.name()+"/", r.time)
}
