package api

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/redact"
)

// envelopeHeaderBytes is the size of the flags and the length that precede a message in gRPC and in streams.
const envelopeHeaderBytes = 5

// filterForwarded filters the leader's answer to a call that this voter has forwarded. It removes the texts that a
// tenant may not read, such as the IDs of other tenants' jobs. The leader normally does this itself, and then sets
// redact.Header. A leader of an older release does not, so this voter must decode, filter and encode its answer. Errors,
// and the answers to callers without a tenant, are not changed.
func (s *Server) filterForwarded(res *http.Response, action identity.Action, c Caller) error {
	filtered := res.Header.Get(redact.Header) != ""
	res.Header.Del(redact.Header)
	if filtered || c.Tenant == "" || res.StatusCode != http.StatusOK {
		return nil
	}
	responseType, err := responseTypeOf(action)
	if err != nil {
		return err
	}
	contentType := strings.ToLower(res.Header.Get("Content-Type"))
	f := encodedFilter{reader: s.redactionReader(c), responseType: responseType, json: isJSON(contentType)}
	// gRPC and Connect streams wrap each message in an envelope. The body of a unary Connect call is one bare message.
	if strings.HasPrefix(contentType, "application/grpc") || strings.HasPrefix(contentType, "application/connect+") {
		res.Body = &filteredEnvelopes{ReadCloser: res.Body, filter: f}
		res.ContentLength = -1
		res.Header.Del("Content-Length")
		return nil
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		return err
	}
	body, err = f.apply(body)
	if err != nil {
		return err
	}
	res.Body = io.NopCloser(bytes.NewReader(body))
	res.ContentLength = int64(len(body))
	res.Header.Set("Content-Length", strconv.Itoa(len(body)))
	return nil
}

// responseTypeOf returns the type of a procedure's response. The action is the path /package.Service/Method.
func responseTypeOf(action identity.Action) (protoreflect.MessageType, error) {
	name := strings.ReplaceAll(strings.TrimPrefix(string(action), "/"), "/", ".")
	descriptor, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(name))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", action, err)
	}
	return protoregistry.GlobalTypes.FindMessageByName(descriptor.(protoreflect.MethodDescriptor).Output().FullName())
}

// encodedFilter filters the encoded messages of one answer.
type encodedFilter struct {
	reader       redact.Reader
	responseType protoreflect.MessageType
	json         bool
}

// apply returns the filtered form of one encoded message. It returns encoded itself if nothing has to change.
func (f encodedFilter) apply(encoded []byte) ([]byte, error) {
	unmarshal, marshal := proto.Unmarshal, proto.Marshal
	if f.json {
		unmarshal, marshal = protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal, protojson.Marshal
	}
	m := f.responseType.New().Interface()
	if err := unmarshal(encoded, m); err != nil {
		return nil, err
	}
	if filtered := redact.Message(f.reader, m); filtered != m {
		return marshal(filtered)
	}
	return encoded, nil
}

// filteredEnvelopes is a response body that filters a sequence of enveloped messages. It delivers each message as soon
// as that message is complete, so that a stream is not delayed.
type filteredEnvelopes struct {
	io.ReadCloser
	filter encodedFilter
	unread []byte // the rest of the current, filtered envelope
}

func (e *filteredEnvelopes) Read(p []byte) (n int, err error) {
	if len(e.unread) == 0 {
		e.unread, err = e.next()
		if err != nil {
			return 0, err
		}
	}
	n = copy(p, e.unread)
	e.unread = e.unread[n:]
	return n, nil
}

// next reads one envelope, and returns it with the filtered message and the new length.
func (e *filteredEnvelopes) next() ([]byte, error) {
	var header [envelopeHeaderBytes]byte
	if _, err := io.ReadFull(e.ReadCloser, header[:]); err != nil {
		return nil, err
	}
	flags, size := header[0], int64(binary.BigEndian.Uint32(header[1:]))
	payload, err := io.ReadAll(io.LimitReader(e.ReadCloser, size)) // The buffer grows only with the bytes that arrive.
	if err != nil {
		return nil, err
	}
	if int64(len(payload)) < size {
		return nil, io.ErrUnexpectedEOF
	}
	// A flag marks either a compressed message or the stream's final envelope, which has no message. Nodes do not
	// compress, so an envelope with a flag has nothing to filter.
	if flags == 0 {
		payload, err = e.filter.apply(payload)
		if err != nil {
			return nil, err
		}
	}
	return append(binary.BigEndian.AppendUint32([]byte{flags}, uint32(len(payload))), payload...), nil
}
