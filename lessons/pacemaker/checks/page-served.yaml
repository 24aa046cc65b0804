parameters: { from: all }
check:
  http: { url: "http://{{vname}}/", from: "{{from}}" }
