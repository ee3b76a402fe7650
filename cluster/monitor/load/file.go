package load

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"rpp-node/prover/platform/plaintext"
)

// Format is what the first line of a file names.
const Format = "rpp-load-1"

// ErrFormat is wrapped by every error about what was read.
var ErrFormat = errors.New("cannot be read as " + Format)

// ErrSimulation is wrapped by every error about a load and a fleet that cannot be simulated.
var ErrSimulation = errors.New("cannot be simulated")

type header struct {
	Format  string   `json:"format"`
	FromMS  int64    `json:"from_ms"`
	ToMS    int64    `json:"to_ms"`
	Missing []string `json:"missing,omitempty"`
}

// Decode reads a file of at most MaxBytes.
func Decode(b []byte) (*Recording, error) {
	b, err := plaintext.UTF8(b)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFormat, err)
	}
	text := bytes.TrimLeft(b, " \t\r\n")
	first, rest, _ := bytes.Cut(text, []byte("\n"))
	r := &Recording{lines: 1 + bytes.Count(b[:len(b)-len(text)], []byte("\n"))}
	var h header
	switch err = strictly(first, &h); {
	case h.Format == "" && plaintext.FenceLine(b) > 0:
		r.lines, err = plaintext.FenceLine(b), errors.New(plaintext.FenceAdvice)
	case h.Format == "" && err != nil && len(first) > 0 && !json.Valid(first) && plaintext.IsJSON(first):
		// The syntax error says more than the missing format would.
	case h.Format == "":
		err = fmt.Errorf(`expected {"format":%q}, then one JSON object per line; 'rpp-node capacity record' writes such a file`, Format)
	case !strings.EqualFold(strings.TrimSpace(h.Format), Format):
		err = fmt.Errorf("its format is %s", plaintext.Quote(h.Format))
	case err == nil:
		err = errors.Join(within("from_ms", h.FromMS, 0, atMax), within("to_ms", h.ToMS, 0, atMax))
	}
	if err != nil {
		return nil, r.wrong(err)
	}
	r.FromMS, r.ToMS, r.Missing = h.FromMS, h.ToMS, h.Missing
	if err := r.Append(rest); err != nil {
		return nil, err
	}
	return r, r.Settle()
}

// Append reads whole lines, in any order of time. Settle follows the last.
func (r *Recording) Append(lines []byte) error {
	if r.bytes += len(lines); r.bytes > MaxBytes || r.lines+bytes.Count(lines, []byte("\n")) > MaxLines {
		return fmt.Errorf("%w: more than %d lines or %d MiB: record a shorter period with --since and --until", ErrFormat, MaxLines, MaxBytes>>20)
	}
	for text := range bytes.Lines(lines) {
		if r.lines++; len(bytes.TrimSpace(text)) == 0 {
			continue
		}
		var l Line
		if err := strictly(text, &l); err != nil && isHeader(text) {
			return r.wrong(errJoined)
		} else if err != nil {
			return r.wrong(err)
		}
		switch err := l.check(); {
		case err != nil:
			return r.wrong(err)
		case l.Job != nil:
			r.Jobs = append(r.Jobs, *l.Job)
		case l.Fleet != nil:
			r.Fleets = append(r.Fleets, *l.Fleet)
		default:
			r.Shed = append(r.Shed, *l.Shed)
		}
	}
	return nil
}

// errJoined explains two files in one. They are not merged: each numbers its tenants from 1, and
// jobs of a common period would count twice.
var errJoined = errors.New("a second recording begins here; record the whole period at once with --since and --until, " +
	"or remove this line if the two periods do not overlap")

// isHeader reports whether a line is the first line of a file.
func isHeader(line []byte) bool {
	var h header
	return strictly(bytes.TrimPrefix(line, []byte("\ufeff")), &h) == nil && h.Format != ""
}

func (r *Recording) wrong(err error) error {
	return fmt.Errorf("%w: line %d: %s", ErrFormat, r.lines, plaintext.Cut(strings.ReplaceAll(err.Error(), "\n", "; ")))
}

func strictly(line []byte, to any) error {
	if err := within("bytes", len(line), 0, lineBytesMax); err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(line))
	d.DisallowUnknownFields()
	if err := d.Decode(to); err != nil {
		return errors.New(plaintext.ExplainJSON(err, line))
	}
	if len(bytes.TrimSpace(line[d.InputOffset():])) > 0 {
		return errors.New("unexpected text after the object: expected one object per line, each ended by LF or CRLF")
	}
	return nil
}

// Encode makes a line with its end. It refuses one that could not be read again.
func (l Line) Encode() ([]byte, error) {
	if err := l.check(); err != nil {
		return nil, err
	}
	b, err := json.Marshal(l)
	return append(b, '\n'), errors.Join(err, within("bytes of a line", len(b)+1, 0, lineBytesMax))
}

// Write writes the file. Tenants are numbered as they appear.
func (r *Recording) Write(to io.Writer) (err error) {
	w := bufio.NewWriter(to)
	e := json.NewEncoder(w)
	put := func(line any) {
		if err == nil {
			err = e.Encode(line)
		}
	}
	put(header{Format, r.FromMS, r.ToMS, r.Missing})
	for _, f := range r.Fleets {
		put(Line{Fleet: &f})
	}
	tenants := map[uint32]uint32{}
	for _, j := range r.Jobs {
		if tenants[j.Tenant] == 0 {
			tenants[j.Tenant] = uint32(len(tenants) + 1)
		}
		j.Tenant = tenants[j.Tenant]
		put(Line{Job: &j})
	}
	for _, s := range r.Shed {
		put(Line{Shed: &s})
	}
	if err != nil {
		return err
	}
	return w.Flush()
}
