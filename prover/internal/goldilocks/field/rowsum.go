package field

// A RowSumOf adds up the rows of a matrix, each times a weight of the extension: for barycentric
// weights, the values of all columns' polynomials at a point. Several points share one reading of the
// matrix. A RowSumOf belongs to one goroutine; workers have one each and Merge them.
type RowSumOf[T Element] struct {
	x      *Ext
	width  int
	points int
	acc    []Elem // coefficient e of column c at point k is at [k·D+e][c]
}

// stripRows is the number of rows that are summed before one reduction.
const stripRows = 64

// NewRowSum prepares sums over rows of the given width at a number of points.
func (x Arithmetic[T]) NewRowSum(width, points int) *RowSumOf[T] {
	return &RowSumOf[T]{x: x.ext, width: width, points: points, acc: make([]Elem, points*x.D*width)}
}

// Add adds the rows that begin at rows[0], rows[stride], …, as many as there are weights;
// weights[k] are those for point k.
func (s *RowSumOf[T]) Add(rows []Elem, stride int, weights [][]T) {
	n := len(weights[0])
	if n == 0 || s.width == 0 {
		return
	}
	_ = rows[(n-1)*stride+s.width-1]
	for from := 0; from < n; from += stripRows {
		for k := range s.points {
			s.addStrip(k, rows[from*stride:], stride, weights[k][from:min(from+stripRows, n)])
		}
	}
}

// addStrip is the portable kernel, for one point.
func (s *RowSumOf[T]) addStrip(point int, rows []Elem, stride int, weights []T) {
	for e := range s.x.D {
		acc := s.acc[(point*s.x.D+e)*s.width:][:s.width]
		for c, v := range acc {
			total := sum{lo: uint64(v)}
			for r := range weights {
				total = total.plus(weights[r][e], rows[r*stride+c])
			}
			acc[c] = total.value()
		}
	}
}

// Merge adds the sums of o, which has the same shape.
func (s *RowSumOf[T]) Merge(o *RowSumOf[T]) { s.x.Base.AddVec(s.acc, s.acc, o.acc) }

// Sum returns the sum of every column at one of the points.
func (s *RowSumOf[T]) Sum(point int) []T {
	out := make([]T, s.width)
	for e := range s.x.D {
		for c := range out {
			out[c][e] = s.acc[(point*s.x.D+e)*s.width+c]
		}
	}
	return out
}
