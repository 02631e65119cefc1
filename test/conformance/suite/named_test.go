package suite

import (
	"bytes"
	"io/fs"
	"strings"
	"time"
)

// named is files whose placeholders are filled in.
type named struct {
	fs.ReadFileFS
	names *strings.Replacer
}

func (n named) Open(path string) (fs.File, error) {
	content, err := n.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return &memoryFile{bytes.NewReader(content), path}, nil
}

func (n named) ReadFile(path string) ([]byte, error) {
	content, err := n.ReadFileFS.ReadFile(path)
	return []byte(n.names.Replace(string(content))), err
}

type memoryFile struct {
	*bytes.Reader
	path string
}

func (f *memoryFile) Close() error               { return nil }
func (f *memoryFile) Stat() (fs.FileInfo, error) { return f, nil }
func (f *memoryFile) Name() string               { return f.path }
func (f *memoryFile) Mode() fs.FileMode          { return 0o444 }
func (f *memoryFile) ModTime() time.Time         { return time.Time{} }
func (f *memoryFile) IsDir() bool                { return false }
func (f *memoryFile) Sys() any                   { return nil }
