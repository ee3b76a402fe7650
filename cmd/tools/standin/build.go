package main

import (
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"rpp-node/cmd/tools/standin/internal/ptx"
)

//go:embed libcuda
var sources embed.FS

//go:embed libcuda/kernel.h
var kernelHeader string

// install builds the library into a folder, with a copy of this program and a link to the cache.
// The link lets a process find the cache whatever its environment is.
func install(dir string) error {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = dir
	}
	if cache, err = filepath.Abs(filepath.Join(cache, "rpp-node", "standin-modules")); err != nil {
		return err
	}
	if err := errors.Join(os.MkdirAll(dir, 0o755), os.MkdirAll(cache, 0o755)); err != nil {
		return err
	}
	if err := os.Symlink(cache, filepath.Join(dir, "cache")); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	program, err := os.ReadFile(self)
	if err != nil {
		return err
	}
	return errors.Join(
		replace(filepath.Join(dir, "standin"), func(path string) error { return os.WriteFile(path, program, 0o755) }),
		replace(filepath.Join(dir, "libcuda.so.1"), buildLibrary))
}

// buildLibrary compiles the library. It copies the sources into the folder of the result.
func buildLibrary(path string) error {
	if err := os.CopyFS(filepath.Dir(path), sources); err != nil {
		return err
	}
	files, err := fs.Glob(sources, "libcuda/*.c")
	if err != nil {
		return err
	}
	return cc(path, "", append(files, "-Wall", "-Wextra", "-Werror", "-fvisibility=hidden", "-pthread", "-ldl")...)
}

// compileModule translates and compiles a module unless the cache has it, and prints its path.
func compileModule(in io.Reader, out io.Writer) error {
	text, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	code, err := ptx.Translate(string(text))
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	code = kernelHeader + code
	path := filepath.Join(filepath.Dir(self), "cache", fmt.Sprintf("%x.so", sha256.Sum256([]byte(runtime.GOARCH+flags+code))))
	if _, err := os.Stat(path); err != nil {
		if err := replace(path, func(path string) error { return cc(path, code, "-w", "-xc", "-") }); err != nil {
			return err
		}
	}
	_, err = fmt.Fprint(out, path)
	return err
}

// flags give signed integers and pointers the meaning that they have in PTX.
const flags = "-std=gnu23 -O1 -fwrapv -fno-strict-aliasing -shared -fPIC -pipe"

// cc runs the C compiler in the folder of its result.
func cc(path, input string, args ...string) error {
	if os.Getenv("PATH") == "" {
		os.Setenv("PATH", "/usr/local/bin:/usr/bin:/bin")
	}
	c := exec.Command("cc", append(strings.Fields(flags), append(args, "-o", filepath.Base(path))...)...)
	c.Dir, c.Stdin = filepath.Dir(path), strings.NewReader(input)
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("cc: %w\n%s", err, out)
	}
	return nil
}

// replace makes a file in a temporary folder and then moves it to its path, so that no process sees a part of it.
func replace(path string, write func(path string) error) error {
	dir, err := os.MkdirTemp(filepath.Dir(path), "new")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	made := filepath.Join(dir, filepath.Base(path))
	if err := write(made); err != nil {
		return err
	}
	return os.Rename(made, path)
}
