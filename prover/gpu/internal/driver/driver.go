package driver

import (
	"bytes"
	"fmt"
	"strings"
	"time"
)

// Handles of a driver.
type (
	Buffer  uintptr
	Program uintptr
	Kernel  uintptr
)

// Arg is an argument of a kernel: a Buffer of 8 bytes, or a word of 4.
type Arg struct {
	Value uint64
	Bytes int
}

// MaxStride is the most words between two rows that CUDA can copy in one call.
const MaxStride = 1<<29 - 1

// Driver is an open device with a queue of work. Upload, Download and Launch add to the queue and return at
// once. The device does that work in order, and a failure may be reported by any later call.
type Driver interface {
	// Build may run beside other calls of Build. No other method is safe for concurrent use.
	Build(name, text string) (Program, error)
	Kernel(p Program, name string) (Kernel, error)

	// Available returns an upper bound on the bytes that Alloc can still give.
	Available() (int64, error)
	Alloc(words int) (Buffer, error)
	// Free gives back a buffer that no queued work uses.
	Free(b Buffer) error
	// Pin allocates host memory that the device can read and write while the host goes on.
	Pin(words int) ([]uint32, error)
	// Unpin gives back a whole result of Pin that no queued work uses.
	Unpin(pinned []uint32) error
	// Register pins the caller's memory, which must lie outside the Go heap. A driver that cannot do so returns
	// errors.ErrUnsupported, and then gets no call of Unregister or UploadRows.
	Register(words []uint32) error
	// Unregister undoes Register for words that no queued work uses.
	Unregister(words []uint32) error

	// Upload queues a copy to dst, from word at on. The source must not change until Wait has succeeded.
	// With overlap, the copy may run beside the work that was queued since the last Fence, which therefore must
	// not use those words of dst.
	Upload(dst Buffer, at int, pinned []uint32, overlap bool) error
	// UploadRows is Upload with overlap for rows of registered memory, which begin stride words apart. They arrive one
	// after another at the beginning of dst. The stride is at most MaxStride.
	UploadRows(dst Buffer, registered []uint32, height, width, stride int) error
	// Fence makes all later uploads wait for the work that has been queued so far. The host does not wait.
	Fence() error
	// Download queues a copy from src, from word at on. Its result can be read after Wait has succeeded.
	Download(pinned []uint32, src Buffer, at int) error
	// Launch queues so many groups of source.Group items for each column.
	Launch(k Kernel, groups, columns int, args []Arg) error
	// Flush has the device begin the queued work, which a driver may otherwise hold back until Wait.
	Flush() error
	// Wait blocks until all queued work is done.
	Wait() error
	// WaitUploads blocks until all uploads with overlap are done, so that their sources may change. It waits for
	// kernels only as far as a Fence has put them before these uploads.
	WaitUploads() error

	Close() error
}

// Timer is a Driver that can time its work with the device's own clock.
type Timer interface {
	Driver
	// StartTiming has the device time each later Launch, Download, and Upload without overlap, unless that call fails.
	StartTiming() error
	// Timings returns the times since its last call, in the order of the calls. It must directly follow Wait.
	Timings() ([]time.Duration, error)
}

// Text is a string of C.
func Text(b []byte) string {
	b, _, _ = bytes.Cut(b, []byte{0})
	return strings.TrimSpace(strings.ToValidUTF8(string(b), "?"))
}

// Explain adds the beginning of a compiler's log to its error, unless the log is empty.
func Explain(err error, log []byte) error {
	if text := Text(log); text != "" {
		return fmt.Errorf("%w: %.600q", err, text)
	}
	return err
}
