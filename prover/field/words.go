package field

import "unsafe"

// ElemWords is the number of 32-bit words in an element.
const ElemWords = WordBytes / 4

// Words returns the memory of v as 32-bit words, without a copy.
func Words(v []Elem) []uint32 {
	return unsafe.Slice((*uint32)(unsafe.Pointer(unsafe.SliceData(v))), ElemWords*len(v))
}

// Bytes returns the memory of v as bytes, without a copy. Every supported processor is little-endian.
func Bytes(v []Elem) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(v))), WordBytes*len(v))
}

// Stride returns the number of coefficients in a T, including those that an extension of a lower
// degree leaves zero.
func Stride[T Element]() int {
	var v T
	return len(v)
}

// Parts returns the Stride coefficients of one element. The result shares its memory with v.
func Parts[T Element](v *T) []Elem { return unsafe.Slice(&(*v)[0], len(*v)) }

// Flatten returns the coefficients of the elements, Stride for each. The result shares its memory
// with v.
func Flatten[T Element](v []T) []Elem {
	return unsafe.Slice((*Elem)(unsafe.Pointer(unsafe.SliceData(v))), len(v)*Stride[T]())
}
