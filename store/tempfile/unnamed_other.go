//go:build !linux || portable

package tempfile

import (
	"errors"
	"io/fs"
	"os"
)

// Only Linux has files without a name.

func openUnnamed(string, fs.FileMode) (*os.File, error) { return nil, errors.ErrUnsupported }

func link(*os.File, string) error { return errors.ErrUnsupported }
