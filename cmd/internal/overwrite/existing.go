package overwrite

import (
	"bytes"
	"fmt"
	"io"
	"os"

	"github.com/zeebo/blake3"
)

// Flag is embedded in every command that writes a file.
type Flag struct {
	Overwrite bool `help:"Replace an existing file even if it is not an earlier result of the same kind."`
}

// CheckExisting refuses an output whose path has contents that are not of the output's kind, unless the user has
// confirmed their loss. Only a regular file has contents to lose.
func (c Flag) CheckExisting(out File) error {
	info, err := os.Stat(out.Path)
	if _, open := Descriptor(out.Path); c.Overwrite || open || err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return nil
	}
	if !out.HasOwnKind() {
		return out.Refusal("has other contents, which would be lost")
	}
	return nil
}

// HasOwnKind reports whether the regular file at the path of an output is of the output's kind. An unreadable file is not.
func (f File) HasOwnKind() bool {
	old, err := os.Open(f.Path)
	if err != nil {
		return false
	}
	defer old.Close()
	info, err := old.Stat()
	return err == nil && f.Kind != nil && f.Kind(io.NewSectionReader(old, 0, info.Size()))
}

// Refusal returns the error for an output that must not replace the file at its path. why continues the sentence.
func (f File) Refusal(why string) error {
	return fmt.Errorf("%s: %s exists and %s; choose another name, or add --overwrite to replace it", f.Role, f.Path, why)
}

// A Kind recognises the files that an output may replace without confirmation, such as an earlier proof.
type Kind func(old *io.SectionReader) bool

// Head returns the first bytes of a file. It returns fewer if the file cannot be read, which then matches no format.
func Head(old io.ReaderAt) []byte {
	const headBytes = 4096
	head, _ := io.ReadAll(io.NewSectionReader(old, 0, headBytes))
	return head
}

// Beginning is the kind of the files that begin with a text.
func Beginning(text string) Kind {
	return func(old *io.SectionReader) bool { return bytes.HasPrefix(Head(old), []byte(text)) }
}

// PrefixOf is the kind of the files of which nothing is lost, because the new contents begin with them.
func PrefixOf(contents []byte) Kind {
	return func(old *io.SectionReader) bool {
		if old.Size() > int64(len(contents)) {
			return false
		}
		b, err := io.ReadAll(old)
		return err == nil && bytes.HasPrefix(contents, b)
	}
}

// WrittenBy is the kind of the files that write produces again, byte for byte.
func WrittenBy(write func(io.Writer) error) Kind {
	return func(old *io.SectionReader) bool {
		want, got := blake3.New(), blake3.New()
		if write(want) != nil {
			return false
		}
		_, err := io.Copy(got, old)
		return err == nil && bytes.Equal(got.Sum(nil), want.Sum(nil))
	}
}
