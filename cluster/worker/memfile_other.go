//go:build !linux

package worker

import (
	"errors"
	"os"
)

var errNoMemoryFiles = errors.New("attached traces need a worker on Linux")

func newMemoryFile(int64) (*os.File, error) { return nil, errNoMemoryFiles }

func seal(*os.File) error { return errNoMemoryFiles }
