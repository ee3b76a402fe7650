package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connectproto"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"rpp-node/prover/platform/plaintext"
)

// binaryCodec is the connect library's protobuf codec, except that it does not copy a message before decoding it.
type binaryCodec struct{ connectproto.BinaryCodec }

func (*binaryCodec) UnmarshalRead(_ context.Context, src io.Reader, message any) error {
	data, err := contentsOf(src)
	if err != nil {
		return err
	}
	m, ok := message.(proto.Message)
	if !ok {
		return fmt.Errorf("%T is not a protobuf message", message)
	}
	if err := proto.Unmarshal(data, m); err != nil {
		return fmt.Errorf("unmarshal into %T: %w", message, err)
	}
	return nil
}

// contentsOf returns the encoded message that the connect library passes to a codec. The library has already read the
// message into a buffer, whose bytes are valid until the codec returns.
func contentsOf(src io.Reader) ([]byte, error) {
	if b, ok := src.(*bytes.Buffer); ok {
		return b.Next(b.Len()), nil
	}
	return io.ReadAll(src)
}

// strictJSON is the server's JSON codec. It refuses unknown fields, because people write JSON by hand, and a misspelt
// field must not silently get its default. It also accepts the other text encodings in which editors save files (see
// plaintext.UTF8). Nodes use protobuf instead, which tolerates the fields that a newer release adds.
type strictJSON struct{}

func (strictJSON) Name() string { return connect.CodecNameJSON }

func (strictJSON) MarshalWrite(_ context.Context, dst io.Writer, message any) error {
	m, ok := message.(proto.Message)
	if !ok {
		return fmt.Errorf("%T is not a protobuf message", message)
	}
	b, ok := dst.(*bytes.Buffer)
	if !ok {
		return fmt.Errorf("%T is not a buffer", dst)
	}
	// The buffer takes the text over, because a Write would copy it.
	text, err := protojson.MarshalOptions{}.MarshalAppend(b.Bytes(), m)
	*b = *bytes.NewBuffer(text)
	return err
}

func (strictJSON) UnmarshalRead(_ context.Context, src io.Reader, message any) error {
	m, ok := message.(proto.Message)
	if !ok {
		return fmt.Errorf("%T is not a protobuf message", message)
	}
	data, err := contentsOf(src)
	if err != nil {
		return err
	}
	text, err := plaintext.UTF8(data)
	if err != nil {
		return err
	}
	if err := protojson.Unmarshal(text, m); err != nil {
		return errors.New(plaintext.Cut(err.Error())) // The error quotes the input, which may be long.
	}
	return nil
}

func isJSON(contentType string) bool { return strings.Contains(strings.ToLower(contentType), "json") }
