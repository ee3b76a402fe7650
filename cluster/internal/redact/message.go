package redact

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// otherJobField is the name of the field that holds the job which a text calls "another job".
const otherJobField = "other_job"

// Header says that a node has this filter. A leader sets it in an answer for a forwarding voter, and a node sets it in
// its request for the leader's status. Without it, nothing that needs the filter is passed on.
const Header = "Rpp-Filtered"

// verbatim lists the fields that return what the tenant has chosen. Every other string is filtered, so a new field
// needs no entry anywhere.
var verbatim = []protoreflect.Name{"idempotency_key", "circuit", "circuit_name", "name", "table", "bus"}

// Message returns an answer as the reader gets it. It returns m itself if nothing has to change, and otherwise a copy,
// because parts of an answer may be shared with the answers to other readers.
func Message[M proto.Message](r Reader, m M) M {
	if !r.mayChange(m.ProtoReflect()) {
		return m
	}
	m = proto.CloneOf(m)
	if !r.All {
		r.removeForeign(m.ProtoReflect())
	}
	visit(m.ProtoReflect(), func(part protoreflect.Message) {
		switch p := part.Interface().(type) {
		case *rppv1.Job:
			p.Decision, p.OtherJob = r.nameOtherJob(p.Decision, p.OtherJob)
		case *rppv1.Span:
			p.Reason, p.OtherJob = r.nameOtherJob(p.Reason, p.OtherJob)
		case *rppv1.Decision:
			p.Reason, p.OtherJob = r.nameOtherJob(p.Reason, p.OtherJob)
		}
	})
	return m
}

// mayChange spares most answers the copy, which would be costly for a proof file.
func (r Reader) mayChange(m protoreflect.Message) (found bool) {
	visit(m, func(part protoreflect.Message) {
		if p, ok := part.Interface().(interface{ GetOtherJob() []byte }); ok && len(p.GetOtherJob()) > 0 {
			found = true
		}
		if found || r.All {
			return
		}
		switch part.Interface().(type) {
		case *rppv1.StatusResponse, *rppv1.Member:
			found = true
		}
		rewriteTexts(part, func(text string) string {
			found = found || strings.Contains(text, " ") && reference().MatchString(text)
			return text
		})
	})
	return found
}

// removeForeign edits all texts of a tenant's answer.
func (r Reader) removeForeign(m protoreflect.Message) {
	shown := shownIDs(m)
	visit(m, func(part protoreflect.Message) {
		switch p := part.Interface().(type) {
		case *rppv1.StatusResponse:
			r.status(p)
		case *rppv1.Member:
			r.member(p)
		}
		rewriteTexts(part, func(text string) string { return r.text(text, shown) })
	})
}

// shownIDs lists the IDs and digests in the typed fields of an answer, apart from other_job.
func shownIDs(m protoreflect.Message) (ids [][]byte) {
	visit(m, func(part protoreflect.Message) {
		for field, value := range part.Range {
			single := field.Kind() == protoreflect.BytesKind && !field.IsList()
			if single && field.Name() != otherJobField && len(value.Bytes()) == idBytes {
				ids = append(ids, value.Bytes())
			}
		}
	})
	return ids
}

// visit calls see for a message, and then for each message in it.
func visit(m protoreflect.Message, see func(protoreflect.Message)) {
	see(m)
	for field, value := range m.Range {
		switch {
		case field.IsMap():
			if field.MapValue().Message() != nil {
				for _, entry := range value.Map().Range {
					visit(entry.Message(), see)
				}
			}
		case field.Message() == nil:
		case field.IsList():
			for i := range value.List().Len() {
				visit(value.List().Get(i).Message(), see)
			}
		default:
			visit(value.Message(), see)
		}
	}
}

// rewriteTexts passes a message's own strings through edit. It writes only the strings that have changed.
func rewriteTexts(m protoreflect.Message, edit func(string) string) {
	rewrite := func(value protoreflect.Value, set func(protoreflect.Value)) {
		if edited := edit(value.String()); edited != value.String() {
			set(protoreflect.ValueOfString(edited))
		}
	}
	for field, value := range m.Range {
		switch {
		case field.IsMap() && field.MapValue().Kind() == protoreflect.StringKind:
			for key, entry := range value.Map().Range {
				rewrite(entry, func(v protoreflect.Value) { value.Map().Set(key, v) })
			}
		case field.Kind() != protoreflect.StringKind || slices.Contains(verbatim, field.Name()):
		case field.IsList():
			for i := range value.List().Len() {
				rewrite(value.List().Get(i), func(v protoreflect.Value) { value.List().Set(i, v) })
			}
		default:
			rewrite(value, func(v protoreflect.Value) { m.Set(field, v) })
		}
	}
}
