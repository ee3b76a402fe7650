package offline

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/platform/plaintext"
)

// allItemsBytesMax bounds the items files of one command together. It is enough for about a million leaves.
const allItemsBytesMax = 1 << 30

// ItemsFlags are the flags of every command that checks items files against an aggregate.
type ItemsFlags struct {
	Items    []string `help:"For an aggregate: a file of --items-out, or a directory of --items-dir. The command checks the items against the aggregate, and prints the statements of its leaves. The flag can be repeated, once for each step of a history." placeholder:"PATH" type:"path" sep:"none"`
	AllItems bool     `name:"all-items" help:"Reject an aggregate unless --items shows every leaf, which is the default." xor:"leaves"`

	AcceptUnseenLeaves bool `help:"Accept an aggregate although --items does not show every leaf. The prover chose the unseen values, so the last roots may be made up." xor:"leaves"`
}

// leaves checks the items against an aggregate. It also returns the files in directories that the aggregate does not
// confirm. A file that the user has named must be confirmed.
func (f ItemsFlags) leaves(v *aggregate.Verified) (l *aggregate.Leaves, unused []string, err error) {
	names, files, err := f.read()
	if err != nil {
		return nil, nil, err
	}
	l, err = v.Leaves(files...)
	if bad, ok := errors.AsType[*bundle.ChildError](err); ok {
		return nil, nil, fmt.Errorf("%s: %w", names[bad.Child-1], bad.Err)
	} else if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", f.Items[len(f.Items)-1], err)
	}
	for _, i := range l.Unused {
		if slices.Contains(f.Items, names[i]) {
			return nil, nil, fmt.Errorf("%s: %w: the file belongs to another aggregate, or the file of a later step is missing", names[i], aggregate.ErrItems)
		}
		unused = append(unused, names[i])
	}
	if err := l.CheckAllShown(); err != nil && !f.AcceptUnseenLeaves {
		return nil, nil, fmt.Errorf("%w; give these files with --items, or pass --accept-unseen-leaves", err)
	}
	return l, unused, nil
}

// ShellArgs repeats the flags for a command that a message suggests.
func (f ItemsFlags) ShellArgs() (args string) {
	for _, path := range f.Items {
		args += " --items " + cli.ShellQuote(path)
	}
	if f.AcceptUnseenLeaves {
		args += " --accept-unseen-leaves"
	}
	return args
}

// read returns the names and the contents of all items files.
func (f ItemsFlags) read() (names []string, files [][]byte, err error) {
	for _, path := range f.Items {
		found, err := itemsFilesAt(path)
		if err != nil {
			return nil, nil, exit.UsageError(fmt.Errorf("--items: %w", err))
		}
		names = append(names, found...)
	}
	total := 0
	for _, name := range names {
		file, err := fileio.Read(name, aggregate.MaxItemsBytes)
		if err != nil {
			return nil, nil, err
		}
		if total += len(file); total > allItemsBytesMax {
			return nil, nil, exit.UsageError(fmt.Errorf("--items: the files together are larger than the limit of %d bytes", allItemsBytesMax))
		}
		if err := plaintext.CheckMark(file); err != nil {
			return nil, nil, exit.UsageError(fmt.Errorf("%s: %w", name, err))
		}
		if text, err := plaintext.UTF8(file); err == nil { // The decoder refuses any other file.
			file = text
		}
		files = append(files, file)
	}
	return names, files, nil
}

// itemsFilesAt returns the JSON files in a directory, or the path itself if it is not a directory.
func itemsFilesAt(path string) (names []string, err error) {
	if path == "" {
		return nil, errors.New("the path is empty")
	}
	if info, err := os.Stat(path); path == "-" || err != nil || !info.IsDir() {
		return []string{path}, nil
	}
	entries, err := os.ReadDir(path)
	for _, e := range entries {
		if !e.IsDir() && !strings.HasPrefix(e.Name(), ".") && strings.EqualFold(filepath.Ext(e.Name()), ".json") {
			names = append(names, filepath.Join(path, e.Name()))
		}
	}
	if err == nil && len(names) == 0 {
		err = fmt.Errorf("the directory %s has no .json files", path)
	}
	return names, err
}

// ItemsOutFlags are the flags of every command that makes an aggregate.
type ItemsOutFlags struct {
	ItemsOut string `name:"items-out" help:"Also write the statements of the aggregate's inputs to this file, which 'verify --items' checks. The file lacks the leaves of earlier aggregates, so use --items-dir for a history." placeholder:"FILE" type:"output" replaces:"items"`
	ItemsDir string `name:"items-dir" help:"Like --items-out, but add the file to this directory, which is created if necessary. If every step of a history uses the directory, it shows all leaves of the head." placeholder:"DIR" type:"path"`
	overwrite.Flag
}

// PrepareItems creates the directory, so that a command fails before it proves or submits anything.
func (f ItemsOutFlags) PrepareItems() error {
	if f.ItemsDir == "" {
		return nil
	}
	if err := os.MkdirAll(f.ItemsDir, 0o755); err != nil {
		return exit.UsageError(fmt.Errorf("--items-dir: %w", err))
	}
	return nil
}

// WriteItems writes an items file to the places that the flags name.
func (f ItemsOutFlags) WriteItems(warnings io.Writer, items []byte) error {
	if f.ItemsDir != "" {
		if err := fileio.Write(filepath.Join(f.ItemsDir, aggregate.ItemsFileName(items)), items); err != nil {
			return err
		}
	}
	if f.ItemsOut == "" {
		return nil
	}
	if old := existingItems(f.ItemsOut); old != nil && !bytes.Equal(old, items) {
		if err := f.saveReplaced(warnings, old); err != nil {
			return fmt.Errorf("--items-out: cannot save the earlier contents of %s: %w", f.ItemsOut, err)
		}
	}
	return fileio.Write(f.ItemsOut, items)
}

// saveReplaced copies the items that --items-out is about to replace, because they may be the only record of their leaves.
func (f ItemsOutFlags) saveReplaced(warnings io.Writer, old []byte) error {
	name := aggregate.ItemsFileName(old)
	if name == filepath.Base(f.ItemsOut) {
		return exit.UsageError(errors.New("the copy would have the same name; choose another file"))
	}
	if f.ItemsDir != "" && bytes.Equal(existingItems(filepath.Join(f.ItemsDir, name)), old) {
		return nil
	}
	saved := filepath.Join(filepath.Dir(f.ItemsOut), name)
	if err := fileio.Write(saved, old); err != nil {
		return err
	}
	_ = output.Line(warnings, 0, "warning: replacing %s and saving its earlier contents as %s; use --items-dir to keep the items of every step together", f.ItemsOut, saved)
	return nil
}

// existingItems returns the contents of an items file in UTF-8, or nil if the path is not such a file.
func existingItems(path string) []byte {
	if info, err := os.Stat(path); path == "-" || err != nil || !info.Mode().IsRegular() {
		return nil
	}
	text, err := fileio.Read(path, aggregate.MaxItemsBytes)
	if err == nil {
		text, err = plaintext.UTF8(text)
	}
	var file struct{ Items []struct{} }
	if err != nil || json.Unmarshal(text, &file) != nil || len(file.Items) == 0 {
		return nil
	}
	return text
}
