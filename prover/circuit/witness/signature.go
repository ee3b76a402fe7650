package witness

import (
	"encoding/hex"
	"fmt"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/plaintext"
)

const saltBytes = signature.SaltLen * field.WordBytes

// SignatureBytes is the length of a signature in binary.
const SignatureBytes = signature.EncodedBytes

func appendSalt(b []byte, s *signature.Salt) []byte {
	for _, e := range s {
		b = gadget.Field.AppendCanonical(b, e)
	}
	return b
}

// decodeSalt reads saltBytes bytes.
func decodeSalt(b []byte, s *signature.Salt) bool {
	for i := range s {
		e, ok := gadget.Field.DecodeCanonical(b[i*field.WordBytes:])
		if !ok {
			return false
		}
		s[i] = e
	}
	return true
}

// AppendSignatureJSON appends a signature on one line.
func AppendSignatureJSON(b []byte, s *signature.Signature) []byte {
	b = fmt.Appendf(b, "{\"leaf\": %d, \"salt\": \"%x\", \"values\": ", s.Leaf, appendSalt(nil, &s.Salt))
	b = AppendDigestsJSON(b, s.Values[:])
	b = append(b, ", \"path\": "...)
	b = AppendDigestsJSON(b, s.Path[:])
	return append(b, '}')
}

// AppendDigestsJSON appends an array of digests on one line.
func AppendDigestsJSON(b []byte, digests []gadget.Digest) []byte {
	b = append(b, '[')
	for i, d := range digests {
		if i > 0 {
			b = append(b, ", "...)
		}
		b = fmt.Appendf(b, "\"%s\"", d)
	}
	return append(b, ']')
}

// Signature is a field with a signature.
func (r *JSON) Signature(key string, s *signature.Signature) Field {
	return Field{key, func(path string) error {
		return r.Object(path, []Field{
			Uint(r, "leaf", &s.Leaf),
			{"salt", func(path string) error {
				text, err := token[string](r, path, "a string")
				if err != nil {
					return err
				}
				b, err := hex.DecodeString(text)
				if err != nil || len(b) != saltBytes || hex.EncodeToString(b) != text || !decodeSalt(b, &s.Salt) {
					return r.Bad("%s: %s, want %d elements below the modulus in lower-case hexadecimal", path, plaintext.Quote(text), signature.SaltLen)
				}
				return nil
			}},
			r.Digests("values", s.Values[:]),
			r.Digests("path", s.Path[:]),
		})
	}}
}

// Digests is a field with exactly as many digests as dst holds.
func (r *JSON) Digests(key string, dst []gadget.Digest) Field {
	return Field{key, func(path string) error {
		n := 0
		err := r.Array(path, len(dst), func(path string) error {
			n++
			return r.DigestAt(path, &dst[n-1])
		})
		if err == nil && n < len(dst) {
			err = r.Bad("%s: %d digests, want %d", path, n, len(dst))
		}
		return err
	}}
}

// AppendDigests appends digests in binary, one after another.
func AppendDigests(b []byte, digests []gadget.Digest) []byte {
	for _, d := range digests {
		b = d.AppendCanonical(b)
	}
	return b
}

// AppendSignature appends a signature in binary: its own encoding.
func AppendSignature(b []byte, s *signature.Signature) []byte { return s.AppendCanonical(b) }

// Signature reads a signature.
func (r *Binary) Signature(field string, s *signature.Signature) {
	if b := r.Take(field, SignatureBytes); b != nil {
		v, err := signature.Decode(b)
		if err != nil {
			r.Fail("%s: %v", field, err)
			return
		}
		*s = *v
	}
}
