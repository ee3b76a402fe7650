package api

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"

	"rpp-node/cluster/api/internal/redact"
)

// holds says whether a message has a secret field at any depth.
func holds(m protoreflect.MessageDescriptor, seen map[protoreflect.FullName]bool) bool {
	if seen[m.FullName()] {
		return false
	}
	seen[m.FullName()] = true
	for i := range m.Fields().Len() {
		f := m.Fields().Get(i)
		if redact.Secret(f) || f.Message() != nil && holds(f.Message(), seen) {
			return true
		}
	}
	return false
}

// Every message with a secret in it, also one that is added to the contracts, prints and logs
// without it.
func TestMessagesShowNoSecrets(t *testing.T) {
	const secret = "0123456789abcdef0123456789abcdef"
	count := 0
	for _, file := range []protoreflect.FileDescriptor{internalv1.File_rpp_internal_v1_internal_proto, rppv1.File_rpp_v1_cluster_proto, rppv1.File_rpp_v1_jobs_proto, rppv1.File_rpp_v1_circuits_proto} {
		for i := range file.Messages().Len() {
			d := file.Messages().Get(i)
			if !holds(d, map[protoreflect.FullName]bool{}) {
				continue
			}
			count++
			kind, err := protoregistry.GlobalTypes.FindMessageByName(d.FullName())
			if err != nil {
				t.Fatal(err)
			}
			m := kind.New()
			fill(m, secret)
			before := proto.Clone(m.Interface())
			var log bytes.Buffer
			slog.New(slog.NewTextHandler(&log, nil)).Info("text", "message", m.Interface())
			slog.New(slog.NewJSONHandler(&log, nil)).Info("json", "message", m.Interface())
			shown := log.String()
			for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d"} {
				shown += fmt.Sprintf(verb, m.Interface())
			}
			if file.Package() == "rpp.internal.v1" {
				b, err := json.Marshal(m.Interface())
				if err != nil {
					t.Fatal(err)
				}
				shown += string(b)
			}
			for _, form := range []string{secret, "48 49 50 51", "30313233", "MDEyMzQ1"} {
				if strings.Contains(shown, form) {
					t.Errorf("%s shows its secret: give it the methods in secrets.go", d.FullName())
					break
				}
			}
			if !strings.Contains(shown, "redacted") {
				t.Errorf("%s does not say that it keeps something back: %s", d.FullName(), shown)
			}
			if !proto.Equal(before, m.Interface()) {
				t.Errorf("%s was changed by being shown", d.FullName())
			}
		}
	}
	if count < 9 {
		t.Errorf("%d messages with secrets", count)
	}
}

// fill sets every secret, and what leads to one.
func fill(m protoreflect.Message, secret string) {
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		switch {
		case redact.Secret(f) && f.IsList():
			m.Mutable(f).List().Append(protoreflect.ValueOfBytes([]byte(secret)))
		case redact.Secret(f) && f.Kind() == protoreflect.StringKind:
			m.Set(f, protoreflect.ValueOfString(secret))
		case redact.Secret(f):
			m.Set(f, protoreflect.ValueOfBytes([]byte(secret)))
		case f.Message() != nil && !f.IsList() && !f.IsMap() && holds(f.Message(), map[protoreflect.FullName]bool{}):
			fill(m.Mutable(f).Message(), secret)
		}
	}
}
