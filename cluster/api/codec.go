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

// strictJSON refuses fields that it does not know: JSON is written by people, and a
// misspelt field must not become a default. It takes the encodings in which people save
// files. Nodes speak protobuf, which tolerates what a newer release adds.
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
		return errors.New(plaintext.Cut(err.Error())) // it repeats what it met
	}
	return nil
}

// jsonCodecs stand under the names that connect knows.
var jsonCodecs = []connect.HandlerOption{
	connect.WithCodec(strictJSON{"json"}),
	connect.WithCodec(strictJSON{"json; charset=utf-8"}),
}

func isJSON(contentType string) bool { return strings.Contains(strings.ToLower(contentType), "json") }
