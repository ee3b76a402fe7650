package api

import (
	"errors"
	"fmt"
	"strings"

	"connectrpc.com/connect"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"rpp-node/prover/plaintext"
)

// strictJSON is the server's JSON codec. It refuses unknown fields, because people write JSON by hand, and a misspelt
// field must not silently get its default. It also accepts the other text encodings in which editors save files (see
// plaintext.UTF8). Nodes use protobuf instead, which tolerates the fields that a newer release adds.
type strictJSON struct{ name string }

func (c strictJSON) Name() string { return c.name }

func (strictJSON) Marshal(message any) ([]byte, error) {
	m, ok := message.(proto.Message)
	if !ok {
		return nil, fmt.Errorf("%T is not a protobuf message", message)
	}
	return protojson.Marshal(m)
}

func (strictJSON) Unmarshal(data []byte, message any) error {
	m, ok := message.(proto.Message)
	if !ok {
		return fmt.Errorf("%T is not a protobuf message", message)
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

// jsonCodecs replaces the connect library's JSON codec under both of its names.
var jsonCodecs = []connect.HandlerOption{
	connect.WithCodec(strictJSON{"json"}),
	connect.WithCodec(strictJSON{"json; charset=utf-8"}),
}

func isJSON(contentType string) bool { return strings.Contains(strings.ToLower(contentType), "json") }
