package cli

import (
	"fmt"
	"slices"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
)

// fileDeclarer is a command whose tags do not describe all its files, or whose output may replace an input.
type fileDeclarer interface{ DeclareFiles(*overwrite.Files) }

// clusterCaller is a command that calls a cluster with an identity.
type clusterCaller interface{ IdentityFiles() []overwrite.File }

// existingChecker is a command that embeds overwrite.Flag.
type existingChecker interface{ CheckExisting(overwrite.File) error }

// PrepareOutputs checks that the command's output files can be written, and that they overwrite neither an input, nor
// each other, nor any other file of the user. Outputs have the tag type:"output", and all other paths are inputs. The
// tag "replaces" names the entry of fileio.Kinds that an output may replace.
func (e *Env) PrepareOutputs(ctx *kong.Context) error {
	selected := ctx.Selected()
	if selected == nil {
		return nil
	}
	values := slices.Clone(selected.Positional)
	for _, f := range ctx.Flags() {
		values = append(values, f.Value)
	}
	files := overwrite.Files{Inputs: filesOf(values, "path", "existingfile"), Outputs: filesOf(values, "output")}
	for _, out := range files.Outputs {
		if err := e.PrepareOutput(out.Path); err != nil {
			return fmt.Errorf("%s: %w", out.Role, err)
		}
	}
	command := selected.Target.Addr().Interface()
	if c, ok := command.(fileDeclarer); ok {
		c.DeclareFiles(&files)
	}
	if c, ok := command.(clusterCaller); ok && len(files.Outputs) > 0 {
		files.Inputs = append(files.Inputs, c.IdentityFiles()...)
	}
	if err := files.Check(); err != nil {
		return err
	}
	checker, ok := command.(existingChecker)
	if !ok {
		checker = overwrite.Flag{}
	}
	for _, out := range files.Outputs {
		if err := checker.CheckExisting(out); err != nil {
			return err
		}
	}
	return nil
}

// filesOf lists the paths in the flags and arguments that have one of the types.
func filesOf(values []*kong.Value, types ...string) (files []overwrite.File) {
	for _, v := range values {
		if !slices.Contains(types, v.Tag.Type) || v.Target.IsZero() {
			continue
		}
		role := "<" + v.Name + ">"
		if v.Flag != nil {
			role = "--" + v.Name
		}
		paths, repeated := v.Target.Interface().([]string)
		if !repeated {
			paths = []string{v.Target.String()}
		}
		for _, path := range paths {
			files = append(files, overwrite.File{Role: role, Path: path, Kind: fileio.Kinds[v.Tag.Get("replaces")]})
		}
	}
	return files
}

// PrepareOutput checks that a file can be written. If the file is standard output, the command's
// messages go to standard error.
func (e *Env) PrepareOutput(name string) error {
	if fd, ok := overwrite.Descriptor(name); ok && fd == overwrite.StdoutFD {
		e.Out = e.Err
	}
	return fileio.CheckOutput(name)
}

// CheckNothingLost refuses to put contents in place of a file, unless they begin with everything in that file or the
// user has confirmed the loss. It completes the check of an output with the tag replaces:"checked-later".
func CheckNothingLost(confirmed overwrite.Flag, path string, contents []byte) error {
	if err := confirmed.CheckExisting(overwrite.File{Role: "--out", Path: path, Kind: overwrite.PrefixOf(contents)}); err != nil {
		return exit.UsageError(err)
	}
	return nil
}
