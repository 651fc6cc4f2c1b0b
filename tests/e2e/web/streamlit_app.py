"""A Streamlit page whose upload and counter need the replica that holds the session."""

import streamlit

if upload := streamlit.file_uploader("File"):
    streamlit.session_state["size"] = upload.size
    streamlit.text(f"received {upload.size}")
if streamlit.button("Recall"):
    streamlit.text(f"recalled {streamlit.session_state['size']}")
