//go:build !amd64 && !arm64

package field

func (s *RowSumOf[T]) rowSumKernel([]uint64, []Elem, int, int, []int32) bool { return false }

func (p *PowersOf[T]) dotsKernel([]T, []Elem, int, int) bool { return false }
