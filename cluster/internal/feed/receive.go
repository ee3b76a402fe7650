package feed

import (
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"time"

	"github.com/klauspost/compress/zstd"

	"rpp-node/cluster/fault"
)

// Pace is the lowest speed at which a feed may arrive. The scheduler limits the whole time of a feed, because only the
// scheduler knows whether other jobs are waiting.
type Pace struct {
	// Each StepBytes must arrive within Silence.
	StepBytes int
	Silence   time.Duration
}

// DefaultPace ends only a feed that has practically stopped.
var DefaultPace = Pace{StepBytes: 64 << 10, Silence: 20 * time.Second}

// pacedReader reads from a connection, and fails with os.ErrDeadlineExceeded if the bytes arrive too slowly.
type pacedReader struct {
	conn net.Conn
	pace Pace
	due  int // the bytes that must still arrive before the deadline
}

func (r *pacedReader) extend() {
	r.due = r.pace.StepBytes
	_ = r.conn.SetReadDeadline(time.Now().Add(r.pace.Silence)) // the read reports a closed connection
}

func (r *pacedReader) Read(p []byte) (int, error) {
	n, err := r.conn.Read(p)
	if r.due -= n; r.due <= 0 {
		r.extend()
	}
	return n, err
}

// Witness is what a lease says about the blob that must arrive.
type Witness struct {
	Size   int64
	Digest [32]byte
}

// ReadRequest reads the first message of a feed.
func ReadRequest(c net.Conn) (r Request, err error) {
	err = read(c, &r)
	return r, err
}

// Receive accepts a request, and copies the blob to w, which may be a Memory. The caller then passes the result to Answer.
//
// The error wraps ErrRejected or ErrStalled if the sender is at fault. It has the code
// fault.CodeUnreachable if the connection broke, and is otherwise w's.
func Receive(c net.Conn, r Request, want Witness, w io.Writer, pace Pace) error {
	if r.Size != want.Size {
		return rejected("the caller announced %d bytes, but the job has %d", r.Size, want.Size)
	}
	if err := write(c, answerYes); err != nil {
		return errorOf(0, err)
	}
	in := receiver{conn: &pacedReader{conn: c, pace: pace}}
	defer in.close()
	sink := NewSink(w)
	readErr := in.copyTo(sink, want.Size)
	digest, writeErr := sink.Wait()
	if err := cmp.Or(writeErr, readErr); err != nil {
		return err
	}
	if digest != want.Digest {
		return rejected("their digest is not the job's")
	}
	return nil
}

// Answer tells the sender how its feed has ended: with nil, ErrNotWaiting, or an error of Receive.
// A sender that gets no answer tries again if the job still waits, so a failure is not reported.
func Answer(c net.Conn, result error) {
	for answer, err := range map[byte]error{answerYes: nil, answerNotWaiting: ErrNotWaiting, answerRejected: ErrRejected, answerStalled: ErrStalled} {
		if errors.Is(result, err) {
			_ = write(c, answer)
		}
	}
}

func rejected(format string, args ...any) error {
	return fault.New(fault.CodeBadFeed, "%w: "+format, append([]any{ErrRejected}, args...)...)
}

// receiver reads the chunks of one feed.
type receiver struct {
	conn    *pacedReader
	packed  []byte
	decoder *zstd.Decoder // nil until a chunk is compressed
}

// copyTo reads the chunks of so many bytes, and the end mark.
func (r *receiver) copyTo(sink *Sink, size int64) error {
	for left := size; ; {
		r.conn.extend()
		chunk, err := r.chunk(sink.Buffer(int(min(left, chunkBytes))))
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return fault.New(fault.CodeFeedStalled, "%w: %d of %d bytes were received, and then less than %d KiB within the worker's limit of %s",
				ErrStalled, size-left, size, r.conn.pace.StepBytes>>10, r.conn.pace.Silence)
		}
		if err != nil || left == 0 {
			return err
		}
		if _, err := sink.Write(chunk); err != nil {
			return err
		}
		left -= int64(len(chunk))
	}
}

// chunk reads a chunk that must fill raw. An empty chunk is the end mark.
func (r *receiver) chunk(raw []byte) ([]byte, error) {
	size := len(raw)
	var head [headBytes]byte
	if _, err := io.ReadFull(r.conn, head[:]); err != nil {
		return nil, errorOf(0, err)
	}
	word := binary.LittleEndian.Uint32(head[:])
	length, compressed := int(word&^compressedBit), word&compressedBit != 0
	switch {
	case size == 0 && word != 0:
		return nil, rejected("they are longer than the job's")
	case !compressed && length != size, compressed && length >= size:
		return nil, rejected("a chunk has a length of %d bytes where %d are due", length, size)
	case compressed:
		return r.decompress(length, raw)
	}
	_, err := io.ReadFull(r.conn, raw)
	return raw, errorOf(answerYes, err)
}

func (r *receiver) decompress(length int, raw []byte) (_ []byte, err error) {
	size := len(raw)
	if r.decoder == nil {
		r.packed = make([]byte, size) // No later chunk is longer.
		r.decoder, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(chunkBytes), zstd.WithDecodeAllCapLimit(true))
		if err != nil {
			return nil, err
		}
	}
	if _, err := io.ReadFull(r.conn, r.packed[:length]); err != nil {
		return nil, errorOf(0, err)
	}
	chunk, err := r.decoder.DecodeAll(r.packed[:length], raw[:0:size])
	if err != nil || len(chunk) != size {
		return nil, rejected("a chunk does not decompress to %d bytes", size)
	}
	return chunk, nil
}

// close overwrites the copy of the traces.
func (r *receiver) close() {
	clear(r.packed)
	if r.decoder != nil {
		r.decoder.Close()
	}
}
