package feed

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/network/transport"
)

// The workers that share a proof exchange pieces over links. A link is a TLS connection of its own, so that a piece's
// data is decrypted into the receiver's memory and is not decoded. Each piece is one frame:
//
//	head     a word: the length of the data in bits 0 to 23, and the length of the fields in bits 24 to 31
//	fields   the piece without its data, as protobuf
//	data
//
// A piece that has only data thus looks like an uncompressed chunk of a feed.

const (
	// MaxPieceBytes bounds the data of a piece.
	MaxPieceBytes = chunkBytes
	lengthBits    = 24
	// recordBytes is the text of a full TLS record.
	recordBytes = 16 << 10

	// Each end sends a sign of life every pingInterval. A link fails if the other end is silent for silenceTimeout, and
	// then for silenceGrace. The second wait begins anew, so a process that was itself stopped does not give its peer up.
	pingInterval   = 5 * time.Second
	silenceTimeout = 15 * time.Second
	silenceGrace   = 10 * time.Second
	// linger is how long the other end has to read the last pieces after Close.
	linger = time.Second
)

var errBadFrame = errors.New("the other worker has sent an invalid frame")

// Link is one end of a link. One goroutine sends and one receives, and any goroutine may close it.
type Link struct {
	conn   net.Conn
	closed atomic.Bool

	sendMu lock
	ping   *time.Timer // guarded by sendMu

	receiveMu lock
	unread    int // guarded by receiveMu; the bytes of the current frame that Receive has not returned
}

// lock is a mutex that is held while a connection blocks. A test's virtual time stands still while a goroutine waits for
// a sync.Mutex, but not while it waits for a channel.
type lock chan struct{}

func (l lock) Lock()   { l <- struct{}{} }
func (l lock) Unlock() { <-l }

// NewLink returns the link on a connection, which it owns. Closing c must not block.
func NewLink(c net.Conn) *Link {
	l := &Link{conn: c, sendMu: make(lock, 1), receiveMu: make(lock, 1)}
	l.sendMu.Lock()
	defer l.sendMu.Unlock()
	l.ping = time.AfterFunc(pingInterval, l.sendPing)
	return l
}

// DialLink opens a link to a worker within ctx.
func DialLink(ctx context.Context, d *transport.Dialer, address string, worker transport.Want) (*Link, error) {
	c, err := d.Dial(ctx, address, transport.ProtocolLink, worker)
	if err != nil {
		return nil, err
	}
	return NewLink(transport.Tunnel(c)), nil
}

// ServeLink calls serve with the link on an accepted connection, and tells the other end if the error has the code
// fault.CodeNoLease. It returns when the other end has read all pieces or is lost, or when ctx has ended. Closing c
// must not block.
func ServeLink(ctx context.Context, c net.Conn, serve func(*Link) error) {
	l := NewLink(c)
	defer l.abort()
	defer context.AfterFunc(ctx, l.abort)()
	last := internalv1.Signal_SIGNAL_END
	if fault.Is(serve(l), fault.CodeNoLease) {
		last = internalv1.Signal_SIGNAL_NO_GRANT
	}
	l.closed.Store(true)
	// The send can block, and only the reading finds a lost peer. Closing at once would discard what a slow link has not
	// delivered.
	var sending sync.WaitGroup
	sending.Go(func() { l.sendSignal(last) })
	l.discardInput()
	sending.Wait()
}

// Send sends a piece with at most MaxPieceBytes of data. It does not keep the data.
func (l *Link) Send(m *internalv1.Piece) error {
	l.sendMu.Lock()
	defer l.sendMu.Unlock()
	if l.closed.Load() {
		return net.ErrClosed
	}
	return l.writeFrame(m)
}

// writeFrame writes a piece. The caller must hold sendMu.
func (l *Link) writeFrame(m *internalv1.Piece) error {
	first, rest, err := encodeFrame(m)
	if err != nil {
		return err
	}
	defer clear(first)
	for _, part := range [][]byte{first, rest} {
		if len(part) > 0 && err == nil {
			_, err = l.conn.Write(part)
		}
	}
	_ = l.conn.SetWriteDeadline(time.Time{}) // This makes the transport send the records that it has gathered.
	return err
}

// encodeFrame returns a frame in two parts. The first fills at most one TLS record, so a small piece takes one write.
// The rest is the piece's own memory.
func encodeFrame(m *internalv1.Piece) (first, rest []byte, err error) {
	withoutData := new(internalv1.Piece)
	for field, value := range m.ProtoReflect().Range {
		if field.Name() != "data" {
			withoutData.ProtoReflect().Set(field, value)
		}
	}
	fields, err := proto.Marshal(withoutData)
	if err != nil || len(m.Data) > MaxPieceBytes {
		return nil, nil, errors.Join(err, fmt.Errorf("a piece with %d bytes cannot be sent", len(m.Data)))
	}
	copied := min(len(m.Data), recordBytes-headBytes-len(fields))
	first = make([]byte, 0, headBytes+len(fields)+copied)
	first = binary.LittleEndian.AppendUint32(first, uint32(len(fields))<<lengthBits|uint32(len(m.Data)))
	return append(append(first, fields...), m.Data[:copied]...), m.Data[copied:], nil
}

func (l *Link) sendSignal(s internalv1.Signal) {
	l.sendMu.Lock()
	defer l.sendMu.Unlock()
	_ = l.writeFrame(&internalv1.Piece{Signal: s}) // The receiving side finds a broken connection.
}

func (l *Link) sendPing() {
	l.sendMu.Lock()
	defer l.sendMu.Unlock()
	if l.writeFrame(&internalv1.Piece{Signal: internalv1.Signal_SIGNAL_PING}) == nil {
		l.ping.Reset(pingInterval)
	}
}

// Receive returns the next piece. If the piece has only data, it is read into buffer, and whatever does not fit is
// returned by the next calls. Any other piece gets new memory for its data.
//
// The error is io.EOF if the other end has closed the link, and has the code fault.CodeNoLease if it has refused the
// link. Every error ends the link.
func (l *Link) Receive(buffer []byte) (*internalv1.Piece, error) {
	l.receiveMu.Lock()
	defer l.receiveMu.Unlock()
	for !l.closed.Load() {
		m, err := l.readPiece(buffer)
		if err != nil {
			l.abort()
			return nil, err
		}
		if m.Cargo != internalv1.Cargo_CARGO_UNSPECIFIED {
			// Only pings follow the request for a download. If they stop, a blocked Send must fail.
			go l.discardInput()
		}
		if m.Signal != internalv1.Signal_SIGNAL_PING {
			return m, nil
		}
	}
	return nil, net.ErrClosed
}

// readPiece implements Receive, but also returns pings. The caller must hold receiveMu.
func (l *Link) readPiece(buffer []byte) (m *internalv1.Piece, err error) {
	m = new(internalv1.Piece)
	hasFields := false
	if l.unread == 0 {
		if hasFields, err = l.readHead(m); err != nil {
			return nil, err
		}
	}
	if hasFields {
		buffer = make([]byte, l.unread)
	} else if len(buffer) == 0 && l.unread > 0 {
		return nil, fmt.Errorf("%w: it has data, but none is due", errBadFrame)
	}
	m.Data = buffer[:min(len(buffer), l.unread)]
	l.unread -= len(m.Data)
	if err := l.readFull(m.Data); err != nil {
		return nil, err
	}
	switch m.Signal {
	case internalv1.Signal_SIGNAL_END:
		return nil, io.EOF
	case internalv1.Signal_SIGNAL_NO_GRANT:
		return nil, fault.New(fault.CodeNoLease, "the worker has no part in a proof that this worker coordinates or helps with")
	}
	return m, nil
}

// readHead reads a frame up to its data, and reports whether it has any fields.
func (l *Link) readHead(m *internalv1.Piece) (hasFields bool, err error) {
	var head [headBytes]byte
	if err := l.readFull(head[:]); err != nil {
		return false, err
	}
	word := binary.LittleEndian.Uint32(head[:])
	fields, length := make([]byte, word>>lengthBits), int(word&(1<<lengthBits-1))
	if length > MaxPieceBytes {
		return false, fmt.Errorf("%w: it has %d bytes of data, but the limit is %d", errBadFrame, length, MaxPieceBytes)
	}
	if err := l.readFull(fields); err != nil {
		return false, err
	}
	if proto.Unmarshal(fields, m) != nil {
		return false, errBadFrame
	}
	l.unread = length
	return len(fields) > 0, nil
}

// readFull fills b. A connection that ends without a signal is broken, so the error is never io.EOF.
func (l *Link) readFull(b []byte) error {
	if _, err := io.ReadFull(timeoutReader{l.conn}, b); err != nil {
		return fault.New(fault.CodeUnreachable, "the link to the other worker broke: %v", err)
	}
	return nil
}

// discardInput reads until the other end closes the link or is lost, and then closes the connection.
func (l *Link) discardInput() {
	l.receiveMu.Lock()
	defer l.receiveMu.Unlock()
	defer l.abort()
	buffer := make([]byte, 4<<10)
	for {
		if _, err := l.readPiece(buffer); err != nil {
			return
		}
	}
}

// timeoutReader fails if no byte arrives within silenceTimeout and silenceGrace.
type timeoutReader struct{ conn net.Conn }

func (r timeoutReader) Read(b []byte) (n int, err error) {
	for _, wait := range []time.Duration{silenceTimeout, silenceGrace} {
		_ = r.conn.SetReadDeadline(time.Now().Add(stretch.Timeout(wait))) // The read reports a closed connection.
		if n, err = r.conn.Read(b); n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
			break
		}
	}
	return n, err
}

// Close ends a link from DialLink without blocking. The other end has the time linger to read what was sent, and
// blocked calls return after that time at the latest.
func (l *Link) Close() {
	if !l.closed.Swap(true) {
		time.AfterFunc(linger, l.abort)
		go l.sendSignal(internalv1.Signal_SIGNAL_END)
	}
}

// abort closes the connection at once.
func (l *Link) abort() {
	l.closed.Store(true)
	l.conn.Close()
	l.sendMu.Lock()
	defer l.sendMu.Unlock()
	l.ping.Stop()
}
