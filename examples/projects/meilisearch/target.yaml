# Tests that Meilisearch eventually indexes every document for which it has responded with "202 Accepted".
# Install meilisearch in the PATH. The finding is for 1.5.1, from conda-forge.
run: meilisearch --no-analytics --http-addr {host}:{port}
ports: [7700]
ready: GET /health
clients:
  effects:
    http:
      submit: { request: POST /indexes/notes/documents, json: [{ id: '{value}' }] }
      effects: { request: 'GET /indexes/notes/documents?limit=100000', result: 'results[].id', notFound: 404 }
