package redact

import (
	"fmt"
	"log/slog"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

const redacted = "[redacted]"

// Format prints a message for package fmt.
func Format(f fmt.State, m proto.Message) { fmt.Fprint(f, redactedText(m)) }

// LogValue is a message for package slog.
func LogValue(m proto.Message) slog.Value { return slog.StringValue(redactedText(m)) }

// JSON is a message for package encoding/json.
func JSON(m proto.Message) ([]byte, error) { return protojson.Marshal(redactedCopy(m)) }

func redactedText(m proto.Message) string {
	return prototext.MarshalOptions{}.Format(redactedCopy(m))
}

// redactedCopy is a copy without secrets.
func redactedCopy(m proto.Message) proto.Message {
	if m == nil || !m.ProtoReflect().IsValid() {
		return m
	}
	m = proto.Clone(m)
	redactInPlace(m.ProtoReflect())
	return m
}

func redactInPlace(m protoreflect.Message) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case Secret(f) && f.IsList():
			for i := range v.List().Len() {
				v.List().Set(i, placeholder(f))
			}
		case Secret(f):
			m.Set(f, placeholder(f))
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				redactInPlace(v.List().Get(i).Message())
			}
		default:
			redactInPlace(v.Message())
		}
		return true
	})
}

// Secret says whether the contract marks a field, of text or bytes, as a secret.
func Secret(f protoreflect.FieldDescriptor) bool {
	o, ok := f.Options().(*descriptorpb.FieldOptions)
	return ok && o.GetDebugRedact()
}

func placeholder(f protoreflect.FieldDescriptor) protoreflect.Value {
	if f.Kind() == protoreflect.StringKind {
		return protoreflect.ValueOfString(redacted)
	}
	return protoreflect.ValueOfBytes([]byte(redacted))
}
