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

// Format prints m without its secrets, for an implementation of fmt.Formatter.
func Format(f fmt.State, m proto.Message) { fmt.Fprint(f, redactedText(m)) }

// LogValue returns m without its secrets, for an implementation of slog.LogValuer.
func LogValue(m proto.Message) slog.Value { return slog.StringValue(redactedText(m)) }

// JSON encodes m without its secrets, for an implementation of json.Marshaler.
func JSON(m proto.Message) ([]byte, error) { return protojson.Marshal(redactedCopy(m)) }

func redactedText(m proto.Message) string {
	return prototext.MarshalOptions{}.Format(redactedCopy(m))
}

// redactedCopy returns a copy of m in which each secret field that is set holds a placeholder.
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
		case f.Message() == nil || f.IsMap(): // Scalars need no change, and the values of maps are not searched.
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

// Secret reports whether the .proto file marks a field with debug_redact. Only string and bytes fields may be marked.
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
