// The search box of DocFX requires every word, so a question such as "retry a failed job" finds nothing: the index omits
// words like "a". It also fails on punctuation. This sends only the words, and the index ranks pages by their matches.
const post = Worker.prototype.postMessage
Worker.prototype.postMessage = function (message, ...rest) {
  const words = message?.q?.match(/[\p{L}\p{N}_]+/gu)?.join(' ')
  return post.call(this, message?.q === undefined ? message : { q: words ?? '_' }, ...rest)
}

export default {}
